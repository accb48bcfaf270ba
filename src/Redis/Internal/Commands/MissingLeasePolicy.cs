namespace LockActors.Redis;

/// <summary>What a renewal does on a master that does not have the lease. The values are arguments of the
/// script.</summary>
internal enum MissingLeasePolicy
{
    /// <summary>Refuses, because the lease is lost.</summary>
    Refuse = 0,

    /// <summary>Writes the lease again unless a later one has followed it, because a majority of other masters may have
    /// it, or because it expired early on a replica.</summary>
    Place = 1,

    /// <summary>Restores the lease if the fencing counter is below its token, which shows that Redis lost it. A lease
    /// that was removed leaves its token in the counter.</summary>
    PutBack = 2,

    /// <summary>Writes nothing, and replies <see cref="MasterResultCode.Missing"/> where <see cref="Place"/> would
    /// write the lease.</summary>
    Report = 3,

    /// <summary>Like <see cref="PutBack"/>, but restores a shared lease only if no other lock service has one. Their
    /// leases keep the fencing counter, whether this one was lost or removed.</summary>
    PutBackAlone = 4,
}
