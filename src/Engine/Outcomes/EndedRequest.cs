using System.ComponentModel;

namespace LockActors.Engine;

/// <summary>The outcome of a finished request, which is remembered so that a late or repeated call gets the same
/// answer.</summary>
/// <param name="Request">The id of the request.</param>
/// <param name="Lease">Its lease id, or none if it had no lease.</param>
/// <param name="Reason">Why it ended.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct EndedRequest(RequestId Request, LeaseId Lease, EndReason Reason)
{
    /// <summary>The lease of its hold, if that lease has not ended with it. Default: none.</summary>
    public LeaseId RemainingLease { get; init; }

    /// <summary>How many holds of its re-entrancy scope were left. It does not migrate with the key.</summary>
    internal int HoldsLeft { get; init; }

    /// <summary>Whether it was an upgrade, which has no hold of its own at any activation.</summary>
    internal bool WasUpgrade { get; init; }

    /// <summary>Whether it was a waiter that <see cref="LockRequest.AlwaysConfirms"/>.</summary>
    internal bool AlwaysConfirms { get; init; }

    /// <summary>Whether a cancellation replaces this outcome of a waiter.</summary>
    /// <param name="cancellation">Why the request is cancelled.</param>
    /// <param name="mayBeStored">Whether a failed write may yet reach the store.</param>
    internal bool IsSupersededBy(CancelReason cancellation, bool mayBeStored) => (this, cancellation) switch
    {
        ({ WasUpgrade: true }, _) or (_, CancelReason.ProxyTimeout) => false,
        ({ AlwaysConfirms: true }, _) => true,
        ({ Reason: EndReason.TimedOut }, CancelReason.Cancelled) => mayBeStored,
        _ => false,
    };

    /// <summary>Returns this outcome for a lease that has turned out to go on.</summary>
    internal EndedRequest Reopen(LeaseId lease) =>
        Lease == lease ? this with { Lease = default, RemainingLease = lease } : this;

    /// <summary>Whether this outcome also ends the request's hold of a stored lease. Two activations may each grant a
    /// request a lease, and its client then releases one and uses the other. Only a cancellation ends both.</summary>
    internal bool EndsHoldOf(LeaseId stored)
    {
        var held = Lease.IsNone ? RemainingLease : Lease;
        return Reason == EndReason.Cancelled || (Reason.IsReleaseOrRevoke() && (held.IsNone || held == stored));
    }
}
