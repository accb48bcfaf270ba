namespace LockActors;

/// <summary>The silo with lock grains in whose process a lock client runs.</summary>
internal interface ILocalSilo : IDurabilityInfo, IHasStoreReader
{
    /// <summary>Releases a lease without its grain if this is the last silo and it is stopping, because no grain can be
    /// activated then. Null at any other time.</summary>
    Task<ReleaseReply>? TryReleaseAtStop(LockKey key, LeaseId lease, RequestId? hold);
}
