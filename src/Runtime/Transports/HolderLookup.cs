namespace LockActors;

/// <summary>Finds out which holder a wait has timed out behind.</summary>
internal static class HolderLookup
{
    /// <summary>Creates the exception and looks up the current holder for its message. If the lookup fails, is not
    /// authorized or takes over 250 ms, the holder is omitted.</summary>
    /// <param name="isFirst">Whether no lookup has ended before. It then gets 1 s, because both sides have yet to
    /// compile its code.</param>
    /// <param name="advice">A sentence to append if the caller already held the lock that it requested.</param>
    public static async ValueTask<LockTimeoutException> ExplainTimeoutAsync(
        ILockService service, LockKey key, TimeSpan waited, TimeProvider time, bool isFirst, string? advice = null)
    {
        var patience = isFirst ? TimeSpan.FromSeconds(1) : BestEffortRetry.Courtesy;
        try
        {
            var snapshot = await service.GetAsync(key, CancellationToken.None).AsTask()
                .Observed().WaitAsync(patience, time).ConfigureAwait(false);
            return new(key, waited, snapshot.Holder, snapshot.HeldOutsideFor, snapshot.Holder is null ? null : advice);
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            return new(key, waited);
        }
    }
}
