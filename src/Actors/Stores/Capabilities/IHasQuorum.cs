namespace LockActors.Actors;

/// <summary>A lease store that writes each lease to several masters.</summary>
internal interface IHasQuorum
{
    /// <summary>Reads whether each master has a lease: null for one that does not answer. Completes in bounded time.
    /// </summary>
    Task<bool?[]> FindOnMastersAsync(LockKey key, LeaseId lease);
}
