using LockActors.TestKit;

namespace LockActors.Grains.Tests.RoundTrips;

/// <summary>Runs the callers of one key in lockstep with its store calls. After each step, it waits until every caller
/// has its answer or is blocked, so the store calls do not depend on the scheduling of threads.</summary>
internal sealed class RoundTripRun : IAsyncDisposable
{
    /// <summary>How far each store call advances the actors' clock.</summary>
    private static readonly TimeSpan RoundTrip = TimeSpan.FromMilliseconds(2);

    /// <summary>How long callers may wait on the actors' clock, if no store call is made for them.</summary>
    private static readonly TimeSpan LongestStall = TimeSpan.FromSeconds(2);

    private readonly CancellationTokenSource _ended = new();
    private readonly List<Task> _unanswered = [];
    private readonly SimClock _clock;
    private readonly ChangeSignal _changed;
    private readonly StoreGate _gate;
    private int _uncounted;

    public RoundTripRun(GatedHost host, GatedHost other, LockKey key, SimClock clock, ChangeSignal changed)
    {
        (Host, Other, _clock, _changed) = (host, other, clock, changed);
        _gate = new(key, changed.Set);
        other.Attach(_gate);
        host.Attach(_gate);
    }

    /// <summary>One call of a lock service.</summary>
    public delegate ValueTask<T> Call<T>(ILockService service, LockKey key, CancellationToken cancellationToken);

    public GatedHost Host { get; }

    /// <summary>Another process on the same store.</summary>
    public GatedHost Other { get; }

    /// <summary>The store calls of both hosts since counting began.</summary>
    public RoundTripCount Count => new([.. _gate.Passed.Skip(_uncounted)]);

    /// <inheritdoc cref="StoreGate.Rounds"/>
    public int Rounds => _gate.Rounds;

    /// <summary>Starts calls one after another, and passes no store call.</summary>
    /// <param name="host">Default: <see cref="Host"/>.</param>
    /// <returns>The answers, once each call has been answered or is blocked.</returns>
    public async Task<Task<T>[]> StartAsync<T>(IEnumerable<Call<T>> calls, GatedHost? host = null)
    {
        List<Task<T>> answers = [];
        foreach (var call in calls)
        {
            var answer = call((host ?? Host).Service, _gate.Key, _ended.Token).AsTask();
            _ = answer.ContinueWith(_ => _changed.Set(), TaskScheduler.Default);
            _unanswered.Add(answer);
            answers.Add(answer);
            await SettleAsync();
        }

        return [.. answers];
    }

    /// <summary>Passes store calls until all of these calls are answered.</summary>
    public async Task<T[]> FinishAsync<T>(IReadOnlyCollection<Task<T>> answers)
    {
        while (answers.Any(static answer => !answer.IsCompleted))
        {
            await StepAsync(() => answers.All(static answer => answer.IsCompleted));
        }

        return await Task.WhenAll(answers);
    }

    /// <summary>Starts calls, and then passes store calls until they are answered.</summary>
    public async Task<T[]> RunAsync<T>(IEnumerable<Call<T>> calls, GatedHost? host = null) =>
        await FinishAsync(await StartAsync(calls, host));

    /// <summary>Passes one store call. If none is held, it first advances the clock until one is.</summary>
    /// <param name="isDone">Whether the callers need no further store call.</param>
    public async Task StepAsync(Func<bool> isDone)
    {
        for (var stalled = TimeSpan.Zero; !_gate.HoldsAny; stalled += RoundTrip)
        {
            if (isDone())
            {
                return;
            }

            Assert.True(stalled < LongestStall, $"{_unanswered.Count} callers wait, but not for the store: {Count}");
            await AdvanceAsync();
        }

        await PassOneAsync();
    }

    /// <summary>Passes store calls until the actors make no more.</summary>
    public async Task DrainAsync()
    {
        while (_gate.HoldsAny)
        {
            await PassOneAsync();
        }
    }

    /// <summary>Ends the arrangement of a test: finishes its store calls, and counts only later ones.</summary>
    public async Task BeginCountingAsync()
    {
        await DrainAsync();
        _uncounted = _gate.Passed.Count;
    }

    /// <summary>Passes the one store call behind which the callers have queued, and counts only later ones.</summary>
    public async Task BeginCountingAfterHeldCallAsync()
    {
        await PassOneAsync();
        _uncounted = _gate.Passed.Count;
    }

    /// <inheritdoc cref="StoreGate.NotifyWatchers"/>
    public Task NotifyWatchersAsync()
    {
        _gate.NotifyWatchers();
        return SettleAsync();
    }

    public async ValueTask DisposeAsync()
    {
        Host.Detach();
        Other.Detach();
        await _ended.CancelAsync();
        while (_gate.HoldsAny)
        {
            await _gate.PassOneAsync().Soon();
        }

        await Task.WhenAll(_unanswered).Soon().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _ended.Dispose();
    }

    private async Task PassOneAsync()
    {
        await AdvanceAsync();
        await _gate.PassOneAsync().Soon();
        await SettleAsync();
    }

    private Task AdvanceAsync()
    {
        _clock.Advance(RoundTrip);
        return SettleAsync();
    }

    private async Task SettleAsync()
    {
        await _changed.UntilAsync(AreAllBlocked, Describe);

        // A timer that was due when it was set would otherwise fire at any later moment.
        _clock.FireDue();
        await _changed.UntilAsync(AreAllBlocked, Describe);
    }

    private bool AreAllBlocked()
    {
        _unanswered.RemoveAll(static answer => answer.IsCompleted);
        return Host.CountBlockedCallers() + Other.CountBlockedCallers() == _unanswered.Count;
    }

    private string Describe() => $"{_unanswered.Count} callers to be answered or blocked; "
        + $"{Host.CountBlockedCallers()} and {Other.CountBlockedCallers()} are blocked after {Count}";
}
