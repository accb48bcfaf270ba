namespace LockActors;

/// <summary>A lock and the lease that proves who holds it.</summary>
/// <param name="Key">The lock.</param>
/// <param name="Lease">The lease.</param>
public readonly record struct HeldLock(LockKey Key, LeaseId Lease);
