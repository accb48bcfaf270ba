namespace LockActors.Simulation.Swarm;

/// <summary>What the <see cref="Checker"/> requires. The hundreds of a value are the number of its promise in
/// docs/start/PROMISES.md.</summary>
internal enum Rule
{
    /// <summary>The product throws no unexpected exception and logs no error, and every call ends.</summary>
    NoError,

    /// <summary>Before the first fault, no process logs a warning, and no call fails.</summary>
    QuietWhenHealthy,

    /// <summary>The actor of a free lock is evicted when it is idle.</summary>
    IdleActorsEnd,

    /// <summary>A writer is alone, and no reader is beside a holder of permits.</summary>
    Exclusion = 100,

    OneUpgradeable,

    /// <summary>The permits that are held are within the limit.</summary>
    Permits,

    /// <summary>No other holder gets the lock before a <c>MinHold</c> is over.</summary>
    MinHold,

    /// <summary>A saved lock cannot be resumed after its release.</summary>
    Resumption,

    /// <summary>The store has the lease of each holder, with its permits and its record, for all of its validity.
    /// </summary>
    Stored,

    /// <summary>A token is above that of every earlier holder with which its holder conflicts.</summary>
    TokensRise = 200,

    /// <summary>Only readers and the holds of one scope share a token.</summary>
    TokensDiffer,

    /// <summary>Readers at the same time have one token, unless a reader was upgradeable.</summary>
    ReadersToken,

    /// <summary>Validity is less than the TTL by 1% and 2 ms, and ends before the stored lease does.</summary>
    Validity = 300,

    /// <summary>The <c>LostToken</c> of a running holder has fired when its validity has ended.</summary>
    LossSignalled,

    /// <summary>No renewal succeeds that was sent after a revoke of its lease had reported success.</summary>
    RevokeNoticed,

    /// <summary>No lease that no caller has received keeps a caller out.</summary>
    NoOrphanedLease = 400,

    /// <summary>A lock that is held all through a query is not shown as free.</summary>
    Shown,

    /// <summary>No caller is granted the lock before an earlier waiter with which it conflicts.</summary>
    Order = 500,

    /// <summary>No lease that its holders have released keeps a caller out.</summary>
    ReleaseFrees = 600,

    /// <summary>The release of a valid lock reports that it was held.</summary>
    ReleaseSucceeds,

    /// <summary>Each refusal overlaps a holder or a waiter with which it conflicts.</summary>
    JustifiedRefusal = 700,

    /// <summary>A scope that holds the lock gets it again.</summary>
    Reentry,

    /// <summary>A repeated request gets the same grant.</summary>
    SameGrant = 800,

    /// <summary>A waiter gets a free lock soon.</summary>
    Progress = 900,

    /// <summary>A holder keeps its lock, and can resume it, when a silo fails or leaves.</summary>
    Durability = 1000,

    /// <summary>A holder that can reach its lock keeps it, and can resume it.</summary>
    Isolation = 1100,
}
