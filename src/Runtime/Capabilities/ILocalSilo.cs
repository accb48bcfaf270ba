using LockActors.Monitoring;

namespace LockActors;

/// <summary>The silo that hosts lock grains in the same process as a lock client.</summary>
internal interface ILocalSilo : IHasStoreReader, IHasStoreFindings, ILocalWaitRecorder
{
    /// <inheritdoc cref="ILeaseDurabilityInfo.LeasesOutliveProcess"/>
    bool LeasesOutliveProcess { get; }

    /// <summary>Why the silo has stopped granting and renewing locks; null while it does both.</summary>
    string? WhyNotServing { get; }

    /// <summary>Whether no other active silo can take over the lock grains.</summary>
    bool IsLast { get; }

    /// <summary>Whether the silo has begun to leave its cluster, and activates no more grains.</summary>
    bool IsTerminating { get; }

    /// <summary>Releases a lease directly in the store if this is the last silo and it is stopping, because no grain
    /// can be activated then. Returns null at any other time.</summary>
    Task<ReleaseReply>? TryReleaseAtStop(LockKey key, LeaseId lease, RequestId? hold);
}
