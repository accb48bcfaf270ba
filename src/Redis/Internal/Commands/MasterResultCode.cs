namespace LockActors.Redis;

/// <summary>The result of a change on one master. The Lua scripts use these names in upper case, as in
/// <c>HELD_BY_OTHER</c>.</summary>
internal enum MasterResultCode
{
    /// <summary>The outcome is unknown, because the master timed out or returned an error.</summary>
    Unknown = 0,

    /// <summary>The change was made.</summary>
    Done = 1,

    /// <summary>Another lease or a third-party client holds the lock.</summary>
    HeldByOther = 2,

    /// <summary>The fencing counter is at least as high as the proposed token.</summary>
    FenceTooLow = 3,

    /// <summary>The expected lease is missing, and the lock is free.</summary>
    Absent = 4,

    /// <summary>The lease was missing, and has been written again.</summary>
    PlacedAgain = 5,

    /// <summary>The master lacks the lease, and has no vote on it. See <see cref="VoterStatus"/>.</summary>
    NoVote = 6,

    /// <summary>The change was made, and other processes are waiting for the lock.</summary>
    OthersWait = 7,

    /// <summary>The lease joined other shared leases, and has their token.</summary>
    Joined = 8,

    /// <summary>A semaphore lease was written or extended.</summary>
    HasPermits = 9,

    /// <summary>The semaphore is in use with a different limit, which the reply carries.</summary>
    OtherLimit = 10,

    /// <summary>Like <see cref="Absent"/>, on a server that has evicted keys and may evict any. Its restart marker may
    /// have been evicted too, so not even a grace period shows that the lock had no other holder.</summary>
    MayBeEvicted = 11,

    /// <summary>Nothing was changed, because the master lacks the previous version of the holder journal.</summary>
    JournalBehind = 12,

    /// <summary>A recently restarted master extended a lease that was written to it after its restart. That is neither
    /// a vote nor a refusal.</summary>
    Uncounted = 13,

    /// <summary>The master lacks the lease, and would accept it again. That is neither a vote nor a refusal.</summary>
    Missing = 14,
}
