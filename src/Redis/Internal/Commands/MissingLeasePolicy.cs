namespace LockActors.Redis;

/// <summary>What a renewal does on a master that does not have the lease. The values are arguments of the
/// script.</summary>
internal enum MissingLeasePolicy
{
    /// <summary>Refuses, because the lease is lost.</summary>
    Refuse = 0,

    /// <summary>Writes the lease again, because a majority of other masters has it.</summary>
    Place = 1,

    /// <summary>Restores the lease if the fencing counter is below its token, which shows that Redis lost it. A lease
    /// that was removed leaves its token in the counter.</summary>
    PutBack = 2,

    /// <summary>Like <see cref="PutBack"/>, for a lease that its writer has granted. If that is an upgrade, no other
    /// activation has undone it, so it replaces its read lock whatever the counter is.</summary>
    PutBackGranted = 3,

    /// <summary>Writes the lease again, because it expired early on a replica. It ignores the tokens that an earlier
    /// lease has reserved since the data loss, of which a grace period issues none.</summary>
    PlaceInGracePeriod = 4,

    /// <summary>Writes nothing, and replies <see cref="MasterResultCode.Missing"/> where <see cref="Place"/> would
    /// write the lease.</summary>
    Report = 5,
}
