using System.Collections.Concurrent;

namespace LockActors.Redis;

/// <summary>The calls in flight that may write a lease to a master of a quorum. A removal must wait for them, because
/// the lease would stay if the removal overtook the write.</summary>
internal sealed class InFlightWrites
{
    private readonly ConcurrentDictionary<LeaseId, LeaseCall> _underWay = new();

    /// <summary>Tracks a write until it ends.</summary>
    public void Add(LeaseCall placing) => _underWay[placing.Command.Lease] = placing;

    public void Remove(LeaseCall call) => _underWay.TryRemove(new(call.Command.Lease, call));

    /// <summary>Defers a removal until the write of its lease has ended.</summary>
    /// <returns>False if no such write is in flight.</returns>
    public bool HoldsUp(LeaseCall removal) =>
        _underWay.TryGetValue(removal.Command.Lease, out var placing) && placing.TryLead(removal);
}
