using System.Collections.Concurrent;

namespace LockActors.Redis;

/// <summary>The calls in flight that may write a lease to a master of a quorum. A removal must wait for them, because
/// the lease would stay if the removal overtook the write.</summary>
internal sealed class InFlightWrites
{
    private readonly ConcurrentDictionary<LeaseId, LeaseCall> _inFlight = new();

    /// <summary>Tracks a write until it ends.</summary>
    public void Add(LeaseCall write) => _inFlight[write.Command.Lease] = write;

    public void Remove(LeaseCall call) => _inFlight.TryRemove(new(call.Command.Lease, call));

    /// <summary>Defers a removal until the write of its lease has ended.</summary>
    /// <returns>False if no such write is in flight.</returns>
    public bool TryDefer(LeaseCall removal) =>
        _inFlight.TryGetValue(removal.Command.Lease, out var write) && write.TryAddFollower(removal);
}
