using System.ComponentModel;

namespace LockActors;

/// <summary>Why a lease or a request ended.</summary>
public enum EndReason
{
    /// <summary>The lease or request has not ended, or the reason is unknown.</summary>
    None = 0,

    /// <summary>The holder released the lease.</summary>
    Released = 1,

    /// <summary>The lease expired because it was not renewed.</summary>
    Expired = 2,

    /// <summary>An operator revoked the lease.</summary>
    Revoked = 3,

    /// <summary>The caller cancelled the request.</summary>
    Cancelled = 4,

    /// <summary>The wait timed out before the lock was granted.</summary>
    TimedOut = 5,

    /// <summary>The waiter was removed from the queue because it was neither connected nor polling.</summary>
    Dropped = 6,

    /// <summary>The lease store no longer has the lease.</summary>
    Lost = 7,

    /// <summary>Obsolete. The process that stored the lease crashed. No service returns this reason.</summary>
    [Obsolete("No service returns this reason.")]
    [EditorBrowsable(EditorBrowsableState.Never)]
    Forgotten = 8,
}
