using System.ComponentModel;

namespace LockActors.Wire;

/// <summary>The values of the field <c>status</c> in answers of the HTTP API.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class WireStatus
{
    /// <summary>The lock was acquired.</summary>
    public const string Granted = "granted";

    /// <summary>The request is waiting in the queue; repeat it with the same request id.</summary>
    public const string Queued = "queued";

    /// <summary>Another client holds the lock, and the request did not ask to wait.</summary>
    public const string Busy = "busy";

    /// <summary>The wait timed out before the lock was granted.</summary>
    public const string TimedOut = "timedOut";

    /// <summary>A request with this id has already ended.</summary>
    public const string Ended = "ended";

    /// <summary>The outcome is unknown: the lease store or the service did not answer in time.</summary>
    public const string Unavailable = "unavailable";

    /// <summary>The lease was renewed.</summary>
    public const string Renewed = "renewed";

    /// <summary>The lease has ended.</summary>
    public const string Lost = "lost";

    /// <summary>One item of a batch violates a limit.</summary>
    public const string Rejected = "rejected";

    /// <summary>The hold was released.</summary>
    public const string Released = "released";

    /// <summary>The lease, or the lock, was not held.</summary>
    public const string NotHeld = "notHeld";

    /// <summary>The service recorded that the hold is finished, and that its lease is left to expire.</summary>
    public const string Noted = "noted";

    /// <summary>The lock service behind the server does not support this request.</summary>
    public const string Unsupported = "unsupported";

    /// <summary>The request was cancelled.</summary>
    public const string Cancelled = "cancelled";

    /// <summary>The service does not know the request.</summary>
    public const string Unknown = "unknown";

    /// <summary>An operator revoked the lease.</summary>
    public const string Revoked = "revoked";

    /// <summary>The server process is running.</summary>
    public const string Live = "live";

    /// <summary>The server can serve locks.</summary>
    public const string Ready = "ready";

    /// <summary>The server cannot serve locks now.</summary>
    public const string NotReady = "notReady";
}
