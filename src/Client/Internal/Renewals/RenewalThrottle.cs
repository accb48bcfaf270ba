namespace LockActors.Client;

/// <summary>Limits the number of renewals in flight.</summary>
internal sealed class RenewalThrottle(int count, TimeProvider time)
{
    // An unresponsive silo must not use up the slots that other leases need: with this limit, 1,000 unanswered renewals
    // delay the rest by less than a second. A normal reply takes a few milliseconds.
    private static readonly TimeSpan LongestUse = TimeSpan.FromMilliseconds(50);

    private readonly SemaphoreSlim _free = new(count);

    /// <summary>Makes a call when a slot is free. A slow call frees its slot early, but its reply is still
    /// returned.</summary>
    public async Task<T> RunAsync<T>(Func<Task<T>> call)
    {
        await _free.WaitAsync().ConfigureAwait(false);
        Task<T> answer;
        try
        {
            answer = call();
            await ((Task)answer).WaitAsync(LongestUse, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        finally
        {
            _free.Release();
        }

        return await answer.ConfigureAwait(false);
    }
}
