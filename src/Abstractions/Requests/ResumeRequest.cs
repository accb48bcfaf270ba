namespace LockActors;

/// <summary>A request to take over a saved lease.</summary>
/// <param name="Lease">The lease id.</param>
/// <param name="Ttl">The new time to live, within <see cref="LockLimits"/>.</param>
public sealed record ResumeRequest(LeaseId Lease, TimeSpan Ttl)
{
    /// <summary>The new display name of the holder. Default: none, the holder keeps its name.</summary>
    public HolderName Holder { get; init; }

    /// <summary>The number of permits of the semaphore, for a service that does not know its holders. Default: 0, for
    /// another kind of lock or an unknown number; range: 0 to 10,000.</summary>
    public int Limit { get; init; }

    /// <summary>Returns the field that is out of range, or null.</summary>
    internal LimitViolation? Check(LockLimits limits) =>
        OptionRanges.ProblemOf(Limit, 0, LockLimits.MostPermits, "limit") is { } problem
            ? new("limit", problem)
            : limits.CheckRenewal(Ttl);
}
