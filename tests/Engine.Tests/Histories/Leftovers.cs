using LockActors.Monitoring;

namespace LockActors.Engine.Tests.Histories;

/// <summary>The leases that may stay in the store without a holder, until their TTL ends. Any other lease must be gone
/// when a history is over.</summary>
internal sealed class Leftovers
{
    private readonly HashSet<RequestId> _cancelledElsewhere = [];
    private readonly HashSet<FencingToken> _extendedUnanswered = [];
    private readonly HashSet<FencingToken> _expired = [];

    /// <summary>A cancellation names no lease, so it does not reach one that the other instance granted.</summary>
    public void NoteCancelledElsewhere(RequestId request) => _cancelledElsewhere.Add(request);

    /// <summary>The store made a change, and its answer was lost. An extension may have been for a re-entry, or have
    /// restored a lost lease, so that no holder renews or releases afterwards. A lease that then expires here is not
    /// removed: the store cannot tell that extension from one by another activation.</summary>
    public void NoteUnanswered(in StoreEffect applied, LeaseId restored)
    {
        if (applied is { Verb: StoreVerb.Extend, Ttl.Ticks: > 0 } && (applied.IsReentered || applied.Lease == restored))
        {
            _extendedUnanswered.Add(applied.Token);
        }
    }

    public void Note(in Fact fact)
    {
        if (fact.Kind == LockEventKind.Expired)
        {
            _expired.Add(fact.Token);
        }
    }

    public bool Excuses(RestoredLease lease) => _cancelledElsewhere.Contains(lease.Request)
        || (_extendedUnanswered.Contains(lease.Token) && _expired.Contains(lease.Token));
}
