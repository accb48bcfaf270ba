namespace LockActors.Simulation.Unrouted;

/// <summary>The rule that a run has broken. All but the first five apply only to router-like runs.</summary>
internal enum FindingKind
{
    /// <summary>The product threw an unexpected exception or logged an error, or the run did not end.</summary>
    Error,

    TwoHolders,

    /// <summary>Two holders, of which the first is a re-entrancy scope.</summary>
    TwoHoldersWithScope,

    /// <summary>Two holders, of which the first held the lock when the store lost its data.</summary>
    TwoHoldersAfterDataLoss,

    /// <summary>A grant's fencing token is not above that of an earlier exclusive holder.</summary>
    TokenOrder,

    /// <summary>A holder whose lease is valid and not revoked was told that it is lost.</summary>
    ValidLockLost,

    /// <summary>The release of a valid lock answered that it was not held.</summary>
    ReleaseDenied,

    ReentryRefused,

    /// <summary>The upgrade of a valid upgradeable lock was rejected as an invalid request.</summary>
    UpgradeRejected,

    /// <summary>The lease of a scope stays although all of its holds were released.</summary>
    BlockedByScope,

    /// <summary>An upgrade that was written after its caller had given up keeps readers out.</summary>
    BlockedByUpgrade,

    /// <summary>An exclusive lease stays that no caller has received.</summary>
    BlockedByLateGrant,

    /// <summary>A lease of readers or permits stays, because of a late grant or a release that had no effect.</summary>
    BlockedBySharedLease,

    /// <summary>Any other lease stays although its holders have released it.</summary>
    BlockedAfterRelease,

    /// <summary>An activation refused a try-acquire although the store has no lease.</summary>
    FreeLockRefused,
}
