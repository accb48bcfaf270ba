namespace LockActors;

/// <summary>One lease in a batch renewal.</summary>
/// <param name="Key">The lock key.</param>
/// <param name="Lease">The lease id.</param>
/// <param name="Ttl">The new time to live, within <see cref="LockLimits"/>.</param>
public readonly record struct LeaseRenewal(LockKey Key, LeaseId Lease, TimeSpan Ttl)
{
    /// <summary>The context of the lease's holder; null if the transport has none.</summary>
    internal ICallerContext? Context { get; init; }

    /// <summary>When the validity of a lease ends whose renewal is being retried; null for a first attempt.</summary>
    internal TimeSpan? ValidUntil { get; init; }

    /// <summary>The resume that this renewal carries; null for a plain one.</summary>
    internal ResumeRequest? Resume { get; init; }
}
