namespace LockActors;

/// <summary>Identifies a held lock by its key and lease id.</summary>
/// <param name="Key">The lock key.</param>
/// <param name="Lease">The lease id, which proves that the caller holds the lock.</param>
public readonly record struct HeldLock(LockKey Key, LeaseId Lease);
