using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using LockActors.Contracts;

namespace LockActors.Client.Orleans;

/// <summary>Hears of grants for the requests that wait in this process, and of recalls of the leases that it
/// keeps.</summary>
internal sealed class GrantObserver : ILockObserver
{
    private readonly ConcurrentDictionary<Guid, OrleansAcquire> _waiting = new();

    // One for each lock client, and for no longer than it lives.
    private readonly ConditionalWeakTable<ILeaseCache, object?> _keepers = [];

    public ValueTask OnGrantedAsync(GrantNotice notice)
    {
        // A notice for a request that has ended meanwhile is dropped; its cancellation gives the grant back.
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

    /// <summary>A client that keeps leases is told of their recalls.</summary>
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

    /// <summary>The same request may have come back by another call meanwhile, which stays.</summary>
    public void Remove(OrleansAcquire waiting) =>
        _waiting.TryRemove(KeyValuePair.Create(waiting.RequestId, waiting));
}
