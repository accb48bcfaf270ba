namespace LockActors.Engine;

/// <summary>A holder wants time: by a renewal, or with its grant.</summary>
/// <param name="Call">The call to answer.</param>
/// <param name="Ttl">The time to live that was asked for.</param>
/// <param name="Holder">The lease of the holder; none to tell only the store.</param>
/// <param name="Request">The request to grant; none for a renewal.</param>
/// <param name="Caller">Who is told of that grant when no call is open.</param>
internal readonly record struct RenewalRequest(
    CallId Call, TimeSpan Ttl, LeaseId Holder = default, RequestId Request = default, object? Caller = null)
{
    /// <summary>Of a re-entry: its request, and the id of the lease that it gets if the held one has ended.</summary>
    public (LockRequest Request, LeaseId NewLease)? Reentry { get; init; }
}
