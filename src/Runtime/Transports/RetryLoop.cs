using System.Runtime.CompilerServices;

namespace LockActors;

/// <summary>Repeats an idempotent call, with backoff, until any of its attempts is answered.</summary>
/// <param name="call">Makes one attempt and returns whether it got a final reply.</param>
/// <param name="onError">Called if an attempt throws.</param>
internal sealed class RetryLoop(TimeProvider time, Func<Task<bool>> call, Action<Exception> onError)
{
    private static readonly TimeSpan ShortestPause = TimeSpan.FromMilliseconds(50);

    // Timers do not accept every duration.
    private static readonly TimeSpan LongestWait = TimeSpan.FromDays(1);

    private readonly TaskCompletionSource _answered = new();
    private int _attempts;
    private int _open;

    /// <summary>The start of the backoff. Default: 50 ms.</summary>
    public TimeSpan FirstPause { get; init; } = ShortestPause;

    /// <summary>The limit of the backoff. Default: 2 s.</summary>
    public TimeSpan LongestPause { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>After how long an attempt is repeated although it is still open. A call to a silo that hangs is never
    /// answered, while its successor would answer at once. Default: never.</summary>
    public TimeSpan HedgeAfter { get; init; } = TimeSpan.MaxValue;

    public bool IsAnswered => _answered.Task.IsCompleted;

    /// <summary>Counts an attempt that the caller has already made and waited for. It may still be open.</summary>
    public void Adopt(Task<bool> attempt) => _ = TrackAsync(() => attempt);

    /// <summary>Makes one attempt now. Never throws.</summary>
    public Task AttemptAsync() => TrackAsync(call);

    /// <summary>Makes attempts until a deadline. A later run continues the backoff.</summary>
    /// <param name="cancellationToken">Ends the run, without an exception.</param>
    /// <returns>Whether an attempt was answered.</returns>
    public async Task<bool> RunAsync(TimeSpan until, CancellationToken cancellationToken = default)
    {
        var backoff = new RetryBackoff(FirstPause, LongestPause);
        while ((_attempts == 0 ? TimeSpan.Zero : backoff.Pause(_attempts - 1, Left())) is { } pause)
        {
            await WaitAsync(_answered.Task, pause);
            if (IsAnswered || cancellationToken.IsCancellationRequested)
            {
                return IsAnswered;
            }

            // The pause may have overrun the deadline.
            var left = Left() > TimeSpan.Zero ? Left() : ShortestPause;
            await WaitAsync(Task.WhenAny(AttemptAsync(), _answered.Task), left < HedgeAfter ? left : HedgeAfter);
        }

        await WaitAsync(_answered.Task, Volatile.Read(ref _open) > 0 ? Left() : TimeSpan.Zero);
        return IsAnswered;

        TimeSpan Left() => until - time.Monotonic();

        ConfiguredTaskAwaitable WaitAsync(Task task, TimeSpan limit) =>
            (limit > TimeSpan.Zero
                ? task.WaitAsync(limit < LongestWait ? limit : LongestWait, time, cancellationToken)
                : Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task TrackAsync(Func<Task<bool>> attempt)
    {
        Interlocked.Increment(ref _attempts);
        Interlocked.Increment(ref _open);
        try
        {
            if (await attempt().ConfigureAwait(false))
            {
                _answered.TrySetResult();
            }
        }
        catch (Exception error)
        {
            BackgroundWork.Report(error, onError);
        }

        Interlocked.Decrement(ref _open);
    }
}
