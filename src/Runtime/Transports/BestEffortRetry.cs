namespace LockActors;

/// <summary>Retries a release or cancellation until it gets a reply or times out. After that, the lease's TTL cleans
/// up.</summary>
internal sealed class BestEffortRetry(TimeProvider time, TimeSpan timeout)
{
    /// <summary>How long a caller is blocked waiting for a best-effort call.</summary>
    public static readonly TimeSpan Courtesy = TimeSpan.FromMilliseconds(250);

    /// <summary>How long retries continue.</summary>
    public TimeSpan Timeout => timeout;

    /// <param name="attempt">Makes one attempt and returns whether it got a reply.</param>
    /// <param name="onError">Called if an attempt throws.</param>
    public Task<bool> RunAsync(Func<Task<bool>> attempt, Action<Exception> onError) =>
        new RetryLoop(time, attempt, onError).RunAsync(time.Monotonic() + timeout);
}
