namespace LockActors;

/// <summary>Tries to give something back until an answer comes or the time for it is over. The lease's end does the
/// rest.</summary>
internal sealed class BestEffortRetry(TimeProvider time, TimeSpan timeout)
{
    /// <summary>How long a caller that wants to go on is kept waiting for the answer.</summary>
    public static readonly TimeSpan Courtesy = TimeSpan.FromMilliseconds(250);

    private static readonly TimeSpan FirstRetry = TimeSpan.FromMilliseconds(50);

    /// <summary>How long it goes on.</summary>
    public TimeSpan Timeout => timeout;

    /// <param name="attempt">One attempt: whether an answer came.</param>
    /// <param name="onError">Told of an attempt that threw, or was not answered at all.</param>
    public async Task<bool> RunAsync(Func<Task<bool>> attempt, Action<Exception> onError)
    {
        var begun = time.Monotonic();
        return await IsAnsweredAsync(attempt, onError, begun + timeout).ConfigureAwait(false)
            || await GoOnAsync(attempt, onError, begun).ConfigureAwait(false);
    }

    /// <summary>Goes on after a first attempt that got no answer.</summary>
    /// <param name="attempt">One attempt: whether an answer came.</param>
    /// <param name="onError">Told of an attempt that threw, or was not answered at all.</param>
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
            // The pause may have taken longer than what was left.
            var left = giveUpAt - time.Monotonic();
            return await attempt().WaitAsync(left > FirstRetry ? left : FirstRetry, time).ConfigureAwait(false);
        }
        catch (Exception error)
        {
            onError(error);
            return false;
        }
    }
}
