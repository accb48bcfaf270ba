using System.Collections.Concurrent;

namespace LockActors.Redis;

/// <summary>The calls under way that may put a lease on a master of a quorum. A removal that overtook one would leave
/// the lease there.</summary>
internal sealed class InFlightWrites
{
    private readonly ConcurrentDictionary<LeaseId, LeaseCall> _underWay = new();

    /// <summary>Remembers a call until it is over.</summary>
    public void Add(LeaseCall placing) => _underWay[placing.Command.Lease] = placing;

    public void Remove(LeaseCall call) => _underWay.TryRemove(new(call.Command.Lease, call));

    /// <summary>Whether the removal of a lease has to wait, and is begun when the last such call is over.</summary>
    public bool HoldsUp(LeaseCall removal) =>
        _underWay.TryGetValue(removal.Command.Lease, out var placing) && placing.TryLead(removal);
}
