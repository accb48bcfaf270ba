namespace LockActors.Engine;

/// <summary>A pending request to extend the lease, for a renewal or for a grant that needs more time.</summary>
/// <param name="Call">The call to answer.</param>
/// <param name="Holder">The holder's lease id; none if the lease is only rewritten.</param>
/// <param name="Request">The request to grant; none for a renewal.</param>
/// <param name="Caller">The client to notify of that grant if no call is open.</param>
internal readonly record struct RenewalRequest(
    CallId Call, TimeSpan Ttl, LeaseId Holder = default, RequestId Request = default, object? Caller = null)
{
    /// <summary>The original acquire of a re-entry or a repeated request, which is kept so that it can run again.
    /// </summary>
    public PostponedAcquire? Reentry { get; init; }

    /// <summary>The waiter of a new holder, which returns to the queue if the write fails.</summary>
    public Waiter? Joining { get; init; }

    /// <summary>The validity that the write gives to a shared holder.</summary>
    public TimeSpan Validity => Joining?.FirstValidity ?? Earlier(Ttl, ConfirmWindow ?? Never);

    /// <summary>The most time that the call may give a shared holder whose grant is provisional; null for any other
    /// call.</summary>
    public TimeSpan? ConfirmWindow { get; init; }

    /// <summary>The grant that the call confirms, or null. The TTL of a confirmation is the one that was granted.
    /// </summary>
    public Confirmation? Confirmation { get; init; }

    /// <summary>For the resume of a saved lock: the holder's new name, and the limit of its semaphore.</summary>
    public (HolderName Name, int Limit)? Resume { get; init; }

    /// <summary>Whether the call is an acquire, or the confirmation of a re-entry. The repeated call of a re-entry is
    /// answered from memory, and leaves the check to its confirmation.</summary>
    public bool IsAcquire(bool isLeaseReentered) =>
        !Request.IsNone || (isLeaseReentered && Confirmation is { Hold: not { IsNone: true } });
}
