using LockActors.Actors;
using LockActors.Engine;
using LockActors.Simulation.Stores;

namespace LockActors.Simulation.Swarm;

/// <summary>The <see cref="ModelStore"/> as one process sees it: a Redis with notifications and a grace period, or an
/// application's own store with none of that.</summary>
internal sealed class ModelConnection : ILeaseStore, ILeaseRecallChannel
{
    /// <summary>A store says why a call has failed, which turns a timeout of its waiters into an error.</summary>
    private const string Cause = "the store does not answer, or is in its grace period";

    private readonly World _world;
    private readonly ModelRedis _data;
    private readonly StoreLink _link;
    private readonly RedisConnection? _redis;

    public ModelConnection(World world, ModelRedis data, StoreLink link, ushort address)
    {
        _world = world;
        _data = data;
        _link = link;
        _redis = world.Settings.Store == StoreKind.Own
            ? null
            : new(data, _link, firstPoll: world.Simulator.Between(0, 1));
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

    public bool SharesReaders => _data.CountsPermits;

    public bool PlacesUnseen => !_world.Settings.Has(Switch.LoadBeforeWrite);

    public ValueTask<StoreReply> PlaceAsync(LockKey key, StoreEffect effect) =>
        ExplainAsync(_redis?.PlaceAsync(key, effect) ?? WriteAsync(key, effect));

    public ValueTask<StoreReply> ReplaceAsync(LockKey key, StoreEffect effect) =>
        ExplainAsync(_redis?.ReplaceAsync(key, effect) ?? WriteAsync(key, effect));

    public ValueTask<StoreReply> ExtendAsync(LockKey key, StoreEffect effect) =>
        ExplainAsync(_redis?.ExtendAsync(key, effect) ?? WriteAsync(key, effect));

    public ValueTask<StoreReply> RemoveAsync(LockKey key, StoreEffect effect) =>
        ExplainAsync(_redis?.RemoveAsync(key, effect) ?? WriteAsync(key, effect));

    public async ValueTask<StoredState> LoadAsync(LockKey key)
    {
        var state = await _link.CallAsync(() => _data.Load(_link.Node, key)).ConfigureAwait(false);
        return state.IsKnown ? state : StoredState.Unanswered(Cause);
    }

    public IDisposable? WatchOutside(LockKey key, Action onFreed) =>
        _redis is null ? null : new ReleaseWatch(_data, () => _link.Notify(onFreed));

    public object? GetService(Type serviceType) =>
        serviceType.IsInstanceOfType(this) ? this : ((ILeaseStore?)_redis)?.GetService(serviceType);

    public bool AllowsCachingWithoutServer() => _redis is not null;

    public void Recall(LockKey key) => _link.Notify(() => Wanted?.Invoke(key));

    private static async ValueTask<StoreReply> ExplainAsync(ValueTask<StoreReply> write) =>
        await write.ConfigureAwait(false) is var reply && reply.Outcome == StoreOutcome.Failed
            ? StoreReply.Unanswered(Cause)
            : reply;

    private ValueTask<StoreReply> WriteAsync(LockKey key, StoreEffect effect) =>
        new(_link.CallAsync(() => _data.Apply(_link.Node, key, effect)));

    private sealed class ReleaseWatch : IDisposable
    {
        private readonly ModelRedis _redis;
        private readonly Action _notify;

        public ReleaseWatch(ModelRedis redis, Action notify)
        {
            _redis = redis;
            _notify = notify;
            redis.Written += OnWritten;
        }

        public void Dispose() => _redis.Written -= OnWritten;

        private void OnWritten(StoreEffect effect)
        {
            if (effect.Verb == StoreVerb.Remove)
            {
                _notify();
            }
        }
    }
}
