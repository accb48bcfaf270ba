namespace LockActors.Deadlocks;

/// <summary>A request that waits for one lock while its caller holds other locks: an edge of the wait-for
/// graph.</summary>
/// <param name="Request">The display form of the request id (<see cref="RequestId.ToString"/>), which another client
/// cannot use as an id.</param>
/// <param name="AskedAt">When the caller first requested the lock, by the caller's wall clock.</param>
internal readonly record struct AwaitedLock(LockKey Key, string Request, DateTimeOffset AskedAt)
{
    /// <summary>Orders requests by age. Every participant computes the same order, even with skewed clocks.</summary>
    public bool IsOlderThan(AwaitedLock other) =>
        AskedAt < other.AskedAt
        || (AskedAt == other.AskedAt && string.CompareOrdinal(Request, other.Request) < 0);
}
