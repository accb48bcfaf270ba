namespace LockActors;

/// <summary>One lease in a batch renewal.</summary>
/// <param name="Key">The lock key.</param>
/// <param name="Lease">The lease id.</param>
/// <param name="Ttl">The new time to live, within <see cref="LockLimits"/>.</param>
public readonly record struct LeaseRenewal(LockKey Key, LeaseId Lease, TimeSpan Ttl);
