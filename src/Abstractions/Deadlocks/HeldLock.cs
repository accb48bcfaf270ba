namespace LockActors;

/// <summary>Identifies a held lock by its key and lease id.</summary>
/// <param name="Key">The lock key.</param>
/// <param name="Lease">The lease id, which proves that the caller holds the lock.</param>
public readonly record struct HeldLock(LockKey Key, LeaseId Lease)
{
    /// <summary>The context of the lease's holder; null if the transport has none.</summary>
    internal ICallerContext? Context { get; init; }
}
