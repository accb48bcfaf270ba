namespace LockActors;

/// <summary>The outcome of cancelling an acquire request.</summary>
public enum CancelOutcome
{
    /// <summary>The request left the queue, or its lease was released.</summary>
    Cancelled = 1,

    /// <summary>The service does not know the request. If it arrives later, it will not be granted.</summary>
    Unknown = 2,

    /// <summary>The service did not respond in time, so the outcome is unknown. The request's queue entry expires on
    /// its own.</summary>
    Unavailable = 3,
}
