namespace LockActors.Monitoring;

/// <summary>Counts the requests that ended without acquiring the lock. A try-acquire that found the lock busy is not a
/// failure, and is not counted.</summary>
/// <param name="TimedOut">Requests whose wait timed out.</param>
/// <param name="Cancelled">Requests that their client cancelled.</param>
/// <param name="Dropped">Requests whose client was neither connected nor polling.</param>
/// <param name="Rejected">Requests that exceeded a limit of the lock.</param>
public sealed record FailureCounts(long TimedOut, long Cancelled, long Dropped, long Rejected);
