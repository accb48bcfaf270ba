namespace LockActors.Client;

/// <summary>Monitors a waiting request whose caller holds other locks. It periodically queries for a deadlock, and
/// cancels the request if it is the victim.</summary>
/// <remarks>A program may start a wait and release its lock without awaiting that wait, which .NET cannot detect. So a
/// cycle counts only after some time, and a wait for the flow's own lock does not count.</remarks>
internal sealed class DeadlockDetector : IDisposable
{
    /// <summary>The delay before the first query. Most waits end sooner, and so cost nothing.</summary>
    public static readonly TimeSpan FirstCheck = TimeSpan.FromMilliseconds(250);

    // The newest request finds a deadlock with its first queries. Later queries cover lost replies, migrated grains and
    // clock skew.
    private static readonly TimeSpan UsualPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(10);

    // Timers treat a shorter delay as zero.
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

    /// <summary>The service at which the request waits.</summary>
    public ILockService Service => _runtime.Service;

    /// <summary>Acquires a lock with deadlock detection. A wait that is aborted because of a deadlock returns "timed
    /// out".</summary>
    /// <param name="flow">The caller's held locks; receives the deadlock cycle.</param>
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

        // Read before the request is sent, so that one which is queued later is also newer.
        var askedAt = runtime.Time.GetUtcNow();
        var asked = runtime.Service.AcquireAsync(key, request, either.Token);
        if (asked.IsCompleted)
        {
            return await asked.ConfigureAwait(false);
        }

        using var detector = new DeadlockDetector(runtime, key, request.Id, flow, either);
        BackgroundWork.Run(() => detector.RunAsync(askedAt, patience), runtime.Log.BackgroundWorkFailed);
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

    /// <summary>Called if a held lock is released during this wait. Other code released it, so the wait was not
    /// blocking it. In such a program a cycle must last longer before it counts as a deadlock.</summary>
    public void OnReleased()
    {
        var now = _runtime.Time.Monotonic();
        if (!_over.IsCancellationRequested)
        {
            _runtime.DeadlockTime.Raise((now - _begun) * 2, now);
        }
    }

    private async Task RunAsync(DateTimeOffset asked, TimeSpan requested)
    {
        var token = _over.Token;
        var pause = FirstCheck;
        var patience = _runtime.DeadlockTime.For(requested, _begun);

        // A request may be in several cycles, and each query finds only one.
        var firstSeen = new Dictionary<string, TimeSpan>(StringComparer.Ordinal);
        while (await WaitAsync(pause, token).ConfigureAwait(false))
        {
            pause = PauseAfter(_runtime.Time.Monotonic() - _begun);
            var cycle = await QueryAsync(asked, pause, token).ConfigureAwait(false);
            if (cycle.Count == 0)
            {
                firstSeen.Clear();
                continue;
            }

            var now = _runtime.Time.Monotonic();
            var name = LockDeadlockException.Describe(cycle);
            firstSeen.TryAdd(name, now);
            var current = _runtime.DeadlockTime.For(requested, now);
            patience = patience > current ? patience : current;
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

    private async ValueTask<IReadOnlyList<DeadlockLink>> QueryAsync(
        DateTimeOffset asked, TimeSpan pause, CancellationToken token)
    {
        var held = _flow.Claim(this);
        if (held.Count == 0)
        {
            return [];
        }

        try
        {
            // Long enough to survive one lost query.
            var memory = (pause * 2) + UsualPause;
            var query = new DeadlockQuery { Request = _request, AskedAt = asked, RememberFor = memory, Held = held };
            return await _runtime.Service.FindDeadlockAsync(_key, query, token).ConfigureAwait(false);
        }
        catch (Exception)
        {
            // The next query may succeed.
            return [];
        }
    }
}
