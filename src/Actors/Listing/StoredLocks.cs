namespace LockActors.Actors;

/// <summary>The locks that were read from a lease store.</summary>
/// <param name="Locks">The locks, in the order in which they were asked for.</param>
/// <param name="Problem">Why some are missing; null if all were read.</param>
internal sealed record StoredLocks(IReadOnlyList<StoredLock> Locks, string? Problem);
