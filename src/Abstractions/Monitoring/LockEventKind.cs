using System.Text.Json.Serialization;

namespace LockActors.Monitoring;

/// <summary>The kind of a <see cref="LockEvent"/>.</summary>
[JsonConverter(typeof(LockEventKindConverter))]
public enum LockEventKind
{
    /// <summary>An event kind that this version does not know.</summary>
    Unknown = 0,

    /// <summary>A request was granted the lock.</summary>
    Granted = 1,

    /// <summary>The re-entrancy scope that holds the lock acquired it again.</summary>
    Reentered = 2,

    /// <summary>The holder released the lock.</summary>
    Released = 3,

    /// <summary>The lease expired because it was not renewed.</summary>
    Expired = 4,

    /// <summary>An operator revoked the lease.</summary>
    Revoked = 5,

    /// <summary>The lease store no longer had the lease.</summary>
    Lost = 6,

    /// <summary>A request joined the queue.</summary>
    Queued = 7,

    /// <summary>A waiter timed out before it was granted the lock.</summary>
    TimedOut = 8,

    /// <summary>A waiter cancelled its request.</summary>
    Cancelled = 9,

    /// <summary>A waiter was removed from the queue because it was neither connected nor polling.</summary>
    Dropped = 10,

    /// <summary>A request was rejected because it exceeded a limit of the lock.</summary>
    Rejected = 11,

    /// <summary>An existing lease was recovered: loaded from the lease store, migrated from another silo, or reclaimed
    /// by its holder.</summary>
    Restored = 12,
}
