namespace LockActors;

/// <summary>The outcome of an acquire. Every outcome except <see cref="Unavailable"/> is definite.</summary>
public enum LockOutcome
{
    /// <summary>The lock was acquired; the reply contains the grant.</summary>
    Granted = 1,

    /// <summary>The request is waiting in the queue. Repeat it with the same request id, or it loses its
    /// position.</summary>
    Queued = 2,

    /// <summary>Not granted: another client holds the lock, and the request did not ask to wait.</summary>
    Busy = 3,

    /// <summary>Not granted: the wait timed out, and the request left the queue.</summary>
    TimedOut = 4,

    /// <summary>Not granted: the request violates a limit, or the caller is not authorized; the reply says which.
    /// Nothing was changed.</summary>
    Rejected = 5,

    /// <summary>The lease store or the service did not respond in time, so the outcome is unknown. Any lease or queue
    /// entry that the request left is cleaned up.</summary>
    Unavailable = 6,

    /// <summary>Not granted: a request with this id has already ended; the reply says how.</summary>
    Ended = 7,
}
