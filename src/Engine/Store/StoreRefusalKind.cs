namespace LockActors.Engine;

/// <summary>The reasons for which a lease store refuses a change.</summary>
public enum StoreRefusalKind
{
    /// <summary>The expected lease is missing, and the lock is free.</summary>
    Absent = 1,

    /// <summary>Another lease or a third-party client holds the lock.</summary>
    HeldByOther,

    /// <summary>The store's fencing counter is at least as high as the proposed token.</summary>
    FenceTooLow,

    /// <summary>The semaphore is in use with a different limit, which is <see cref="StoreRefusal.Limit"/>.</summary>
    OtherLimit,
}
