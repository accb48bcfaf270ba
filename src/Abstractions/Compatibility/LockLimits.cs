using System.ComponentModel;

namespace LockActors;

public sealed partial record LockLimits
{
    /// <summary>Obsolete and ignored: wait times have no limit.</summary>
    [Obsolete("Waits have no limit; leave it out.")]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public TimeSpan MaxWait { get; init; } = TimeSpan.FromHours(1);

    /// <summary>Validates a lease claim. Returns the violated limit, or null if the claim is valid.</summary>
    /// <param name="claim">The claim.</param>
    [Obsolete("Leases are renewed, not claimed.")]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public LimitViolation? Check(LeaseClaim claim)
    {
        ArgumentNullException.ThrowIfNull(claim);
        return claim.LeaseId.IsNone ? new("leaseId", "leaseId must be the 32 hexadecimal digits of the lease.") : null;
    }
}
