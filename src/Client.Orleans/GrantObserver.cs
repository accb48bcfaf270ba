using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using LockActors.Contracts;

namespace LockActors.Client.Orleans;

/// <summary>Receives grants for the requests that wait in this process, and recalls of the leases that it
/// caches.</summary>
internal sealed class GrantObserver : ILockObserver
{
    private readonly ConcurrentDictionary<Guid, OrleansAcquire> _waiting = new();

    // One entry for each lock client, held weakly.
    private readonly ConditionalWeakTable<ILeaseCache, object?> _keepers = [];

    public ValueTask OnGrantedAsync(GrantNotice notice)
    {
        // A grant for a request that has already ended is ignored; the request's cancellation releases it.
        if (_waiting.TryGetValue(notice.RequestId, out var waiting))
        {
            waiting.Grant(notice);
        }

        return ValueTask.CompletedTask;
    }

    public ValueTask OnRecalledAsync(Guid leaseId)
    {
        foreach (var (keeper, _) in _keepers)
        {
            keeper.Recall(LeaseId.FromBits(leaseId));
        }

        return ValueTask.CompletedTask;
    }

    /// <summary>Subscribes a client's lease cache to recalls.</summary>
    public void Know(ILeaseCache keeper)
    {
        if (!_keepers.TryGetValue(keeper, out _))
        {
            _keepers.AddOrUpdate(keeper, null);
        }
    }

    public void Add(OrleansAcquire waiting) => _waiting[waiting.RequestId] = waiting;

    public void SignalAll()
    {
        foreach (var waiting in _waiting.Values)
        {
            waiting.Signal();
        }
    }

    /// <summary>Removes this acquire only. A newer call for the same request id stays registered.</summary>
    public void Remove(OrleansAcquire waiting) =>
        _waiting.TryRemove(KeyValuePair.Create(waiting.RequestId, waiting));
}
