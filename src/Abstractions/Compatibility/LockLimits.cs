namespace LockActors;

public sealed partial record LockLimits
{
    /// <summary>Nothing: a wait may be as long as its caller likes.</summary>
    [Obsolete("Waits have no limit; leave it out.")]
    public TimeSpan MaxWait { get; init; } = TimeSpan.FromHours(1);

    /// <summary>Checks a claim. Null when it keeps every limit.</summary>
    /// <param name="claim">The claim.</param>
    [Obsolete("Leases are renewed, not claimed.")]
    public LimitViolation? Check(LeaseClaim claim)
    {
        ArgumentNullException.ThrowIfNull(claim);
        return claim.LeaseId.IsNone ? new("leaseId", "leaseId must be the 32 hexadecimal digits of the lease.") : null;
    }
}
