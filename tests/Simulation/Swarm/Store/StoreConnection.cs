using LockActors.Actors;
using LockActors.Engine;
using LockActors.Simulation.Stores;

namespace LockActors.Simulation.Swarm;

/// <summary>The store as one process sees it: a Redis with recalls and a grace period, or an application's own store
/// with none of that.</summary>
internal sealed class StoreConnection : ILeaseStore, ILeaseRecallChannel
{
    private readonly World _world;
    private readonly StoreLink _link;
    private readonly RedisConnection? _redis;

    public StoreConnection(World world, Node process, ushort address)
    {
        _world = world;
        _link = new(world, process);
        _redis = world.Settings.Has(Switch.OwnStore)
            ? null
            : new(world.Store.Redis, _link, firstPoll: world.Simulator.Between(0, 1));
        Address = address;
    }

    public event Action<LockKey>? Wanted;

    public event Action? MayHaveForgotten
    {
        add => _redis?.MayHaveForgotten += value;
        remove => _redis?.MayHaveForgotten -= value;
    }

    public ushort Address { get; }

    public bool IsDurable => true;

    public bool RecordsHolders => _redis is not null;

    public bool PlacesUnseen => !_world.Settings.Has(Switch.LoadBeforeWrite);

    public ValueTask<StoreReply> PlaceAsync(LockKey key, StoreEffect effect) =>
        _redis?.PlaceAsync(key, effect) ?? WriteAsync(key, effect);

    public ValueTask<StoreReply> ReplaceAsync(LockKey key, StoreEffect effect) =>
        _redis?.ReplaceAsync(key, effect) ?? WriteAsync(key, effect);

    public ValueTask<StoreReply> ExtendAsync(LockKey key, StoreEffect effect) =>
        _redis?.ExtendAsync(key, effect) ?? WriteAsync(key, effect);

    public ValueTask<StoreReply> RemoveAsync(LockKey key, StoreEffect effect) => WriteAsync(key, effect);

    public ValueTask<StoredState> LoadAsync(LockKey key) =>
        new(_link.CallAsync(() => _world.Store.Redis.Load(_link.Node, key)));

    public IDisposable? WatchOutside(LockKey key, Action onFreed) => null;

    public object? GetService(Type serviceType) =>
        serviceType.IsInstanceOfType(this) ? this : ((ILeaseStore?)_redis)?.GetService(serviceType);

    public bool Listen() => _redis is not null;

    public void Recall(LockKey key) => _link.Notify(() => Wanted?.Invoke(key));

    private ValueTask<StoreReply> WriteAsync(LockKey key, StoreEffect effect) =>
        new(_link.CallAsync(() => _world.Store.Redis.Apply(_link.Node, key, effect)));
}
