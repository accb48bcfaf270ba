namespace LockActors;

/// <summary>Retries a release or cancellation until it gets a reply or times out. After that, the lease's TTL cleans
/// up.</summary>
internal sealed class BestEffortRetry(TimeProvider time, TimeSpan timeout)
{
    /// <summary>How long a caller is blocked waiting for a best-effort call.</summary>
    public static readonly TimeSpan Courtesy = TimeSpan.FromMilliseconds(250);

    private static readonly TimeSpan FirstRetry = TimeSpan.FromMilliseconds(50);

    /// <summary>How long retries continue.</summary>
    public TimeSpan Timeout => timeout;

    /// <param name="attempt">Makes one attempt and returns whether it got a reply.</param>
    /// <param name="onError">Called if an attempt throws or times out.</param>
    public async Task<bool> RunAsync(Func<Task<bool>> attempt, Action<Exception> onError)
    {
        var begun = time.Monotonic();
        return await IsAnsweredAsync(attempt, onError, begun + timeout).ConfigureAwait(false)
            || await GoOnAsync(attempt, onError, begun).ConfigureAwait(false);
    }

    /// <summary>Continues retrying after a first attempt that got no reply.</summary>
    /// <param name="attempt">Makes one attempt and returns whether it got a reply.</param>
    /// <param name="onError">Called if an attempt throws or times out.</param>
    /// <param name="begun">When the first attempt was made.</param>
    public async Task<bool> GoOnAsync(Func<Task<bool>> attempt, Action<Exception> onError, TimeSpan begun)
    {
        var giveUpAt = begun + timeout;
        for (var retry = FirstRetry; time.Monotonic() + retry < giveUpAt; retry *= 2)
        {
            await Task.Delay(retry, time).ConfigureAwait(false);
            if (await IsAnsweredAsync(attempt, onError, giveUpAt).ConfigureAwait(false))
            {
                return true;
            }
        }

        return false;
    }

    private async Task<bool> IsAnsweredAsync(
        Func<Task<bool>> attempt, Action<Exception> onError, TimeSpan giveUpAt)
    {
        try
        {
            // The delay may have overrun the remaining time.
            var left = giveUpAt - time.Monotonic();
            return await attempt().Observed()
                .WaitAsync(left > FirstRetry ? left : FirstRetry, time).ConfigureAwait(false);
        }
        catch (Exception error)
        {
            onError(error);
            return false;
        }
    }
}
