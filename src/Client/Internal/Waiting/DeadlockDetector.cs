namespace LockActors.Client;

/// <summary>Watches over a request whose caller holds other locks: asks now and then whether it is part of a deadlock,
/// and gives it up if it is the one to do so.</summary>
internal sealed class DeadlockDetector : IDisposable
{
    /// <summary>A wait that is over sooner costs nothing: most are.</summary>
    public static readonly TimeSpan FirstLook = TimeSpan.FromMilliseconds(250);

    // Who asked last finds a deadlock by its first looks. Later ones are for answers that got lost, for locks that
    // moved to another silo, and for clocks that differ.
    private static readonly TimeSpan UsualPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(10);

    // Timers take less for no pause at all.
    private static readonly TimeSpan ShortestPause = TimeSpan.FromMilliseconds(1);

    private readonly ClientRuntime _runtime;
    private readonly LockKey _key;
    private readonly RequestId _request;
    private readonly AmbientLocks _flow;
    private readonly CancellationTokenSource _acquire;
    private readonly CancellationTokenSource _over = new();
    private readonly TimeSpan _begun;

    private DeadlockDetector(
        ClientRuntime runtime, LockKey key, RequestId request, AmbientLocks flow, CancellationTokenSource acquire)
    {
        _runtime = runtime;
        _key = key;
        _request = request;
        _flow = flow;
        _acquire = acquire;
        _begun = runtime.Time.Monotonic();
    }

    /// <summary>Where the lock is waited for.</summary>
    public ILockService Service => _runtime.Service;

    /// <summary>Asks for a lock. A wait that is given up because of a deadlock has timed out.</summary>
    /// <param name="runtime">What the client's leases share.</param>
    /// <param name="key">The lock.</param>
    /// <param name="request">What is asked for.</param>
    /// <param name="options">How the caller wants to wait.</param>
    /// <param name="flow">What the caller holds; is told of the deadlock.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public static ValueTask<AcquireReply> AcquireAsync(
        ClientRuntime runtime,
        LockKey key,
        LockRequest request,
        AcquireOptions options,
        AmbientLocks flow,
        CancellationToken cancellationToken) => flow.MayDeadlock(key, options)
            ? AcquireWatchedAsync(runtime, key, request, options.DeadlockPatience, flow, cancellationToken)
            : runtime.Service.AcquireAsync(key, request, cancellationToken);

    private static async ValueTask<AcquireReply> AcquireWatchedAsync(
        ClientRuntime runtime,
        LockKey key,
        LockRequest request,
        TimeSpan patience,
        AmbientLocks flow,
        CancellationToken cancellationToken)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var asked = runtime.Service.AcquireAsync(key, request, either.Token);
        if (asked.IsCompleted)
        {
            return await asked.ConfigureAwait(false);
        }

        using var watch = new DeadlockDetector(runtime, key, request.Id, flow, either);
        BackgroundWork.Run(() => watch.RunAsync(patience), runtime.Log.BackgroundWorkFailed);
        try
        {
            return await asked.ConfigureAwait(false);
        }
        catch (OperationCanceledException)
            when (flow.Deadlock is not null && !cancellationToken.IsCancellationRequested)
        {
            return new AcquireReply(LockOutcome.TimedOut);
        }
    }

    public void Dispose() => _over.Cancel();

    /// <summary>A lock was released while the code that acquired it waited: other code does so, and the wait kept none
    /// waiting. In such a program a deadlock must stand for longer.</summary>
    public void OnReleased()
    {
        var waited = _runtime.Time.Monotonic() - _begun;
        if (!_over.IsCancellationRequested && waited * 2 > _runtime.DeadlockPatience)
        {
            _runtime.DeadlockPatience = waited * 2;
        }
    }

    private async Task RunAsync(TimeSpan patience)
    {
        var token = _over.Token;
        var asked = _runtime.Time.GetUtcNow();
        var pause = FirstLook;

        // A request may be in several cycles, of which each look finds one.
        var firstSeen = new Dictionary<string, TimeSpan>(StringComparer.Ordinal);
        while (await WaitAsync(pause, token).ConfigureAwait(false))
        {
            pause = PauseAfter(_runtime.Time.Monotonic() - _begun);
            var cycle = await LookAsync(asked, pause, token).ConfigureAwait(false);
            if (cycle.Count == 0)
            {
                firstSeen.Clear();
                continue;
            }

            var now = _runtime.Time.Monotonic();
            var name = LockDeadlockException.Describe(cycle);
            firstSeen.TryAdd(name, now);
            patience = patience > _runtime.DeadlockPatience ? patience : _runtime.DeadlockPatience;
            var left = firstSeen[name] + patience - now;
            if (left < ShortestPause)
            {
                await GiveUpAsync(cycle).ConfigureAwait(false);
                return;
            }

            pause = left < pause ? left : pause;
        }
    }

    private static TimeSpan PauseAfter(TimeSpan waited) => waited < UsualPause
        ? waited
        : TimeSpan.FromTicks(Math.Clamp(waited.Ticks / 10, UsualPause.Ticks, LongestPause.Ticks));

    private async Task GiveUpAsync(IReadOnlyList<DeadlockLink> cycle)
    {
        _flow.Deadlock = cycle;
        _runtime.Log.DeadlockFound(_key, LockDeadlockException.Describe(cycle));
        try
        {
            await _acquire.CancelAsync().ConfigureAwait(false);
        }
        catch (ObjectDisposedException)
        {
            // The request has just ended.
        }
    }

    private async Task<bool> WaitAsync(TimeSpan pause, CancellationToken token)
    {
        await Task.Delay(pause, _runtime.Time, token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return !token.IsCancellationRequested;
    }

    private async ValueTask<IReadOnlyList<DeadlockLink>> LookAsync(
        DateTimeOffset asked, TimeSpan pause, CancellationToken token)
    {
        var held = _flow.Claim(this);
        if (held.Count == 0)
        {
            return [];
        }

        try
        {
            // One look may get lost.
            var memory = (pause * 2) + UsualPause;
            var query = new DeadlockQuery { Request = _request, AskedAt = asked, RememberFor = memory, Held = held };
            return await _runtime.Service.FindDeadlockAsync(_key, query, token).ConfigureAwait(false);
        }
        catch (Exception)
        {
            // The next look may be answered.
            return [];
        }
    }
}
