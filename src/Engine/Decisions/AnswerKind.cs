using System.ComponentModel;

namespace LockActors.Engine;

/// <summary>The kinds of <see cref="Answer"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum AnswerKind
{
    /// <summary>The acquire succeeded.</summary>
    Granted = 1,

    /// <summary>The acquire is waiting in the queue.</summary>
    Queued,

    /// <summary>A try-acquire failed, because another client holds the lock.</summary>
    Busy,

    /// <summary>The acquire timed out.</summary>
    TimedOut,

    /// <summary>The acquire was rejected, because it exceeds a limit.</summary>
    Rejected,

    /// <summary>The outcome is unknown, because the lease store did not answer.</summary>
    Unavailable,

    /// <summary>The acquire repeats a request that has already ended.</summary>
    Ended,

    /// <summary>The renewal or confirmation succeeded.</summary>
    Renewed,

    /// <summary>The renewal or confirmation failed, because the lease has ended.</summary>
    Lost,

    /// <summary>The release ended one hold.</summary>
    Released,

    /// <summary>The release or revocation found nothing to end.</summary>
    NotHeld,

    /// <summary>The request was cancelled.</summary>
    Cancelled,

    /// <summary>The request to cancel is unknown. It will be refused if it arrives later.</summary>
    Unknown,

    /// <summary>The lease was revoked.</summary>
    Revoked,

    /// <summary>A notification that another request needs a cached lease. Its client must return the lease as soon as
    /// its holder is done.</summary>
    Recalled,

    /// <summary>The load that the lock actor requested has completed.</summary>
    Loaded,

    /// <summary>The hold is marked as done, so the expiry of its lease will count as a release.</summary>
    Noted,
}
