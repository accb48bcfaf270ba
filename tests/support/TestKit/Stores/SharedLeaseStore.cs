using System.Collections.Concurrent;
using LockActors.Actors;
using LockActors.Engine;

namespace LockActors.TestKit;

/// <summary>A lease store in this process, for silos and actors that share it.</summary>
/// <param name="time">The store's clock.</param>
public sealed class SharedLeaseStore(TimeProvider time) : ILeaseStore
{
    private readonly ConcurrentDictionary<LockKey, SimLeaseStore> _keys = new();

    /// <inheritdoc/>
    public bool IsDurable => true;

    /// <summary>False for a store like an application's own.</summary>
    public bool RecordsHolders { get; init; } = true;

    /// <summary>How often it was asked what it knows of a key.</summary>
    public int Loads => Volatile.Read(ref _loads);

    /// <summary>A load reads its key only when this task has completed. Default: at once.</summary>
    public Task LoadGate { get; set; } = Task.CompletedTask;

    private int _loads;

    /// <summary>What it knows of a key.</summary>
    public SimLeaseStore this[LockKey key] => _keys.GetOrAdd(key, static _ => new SimLeaseStore());

    /// <summary>Loses all that it knows of a key, without reporting it.</summary>
    public void Forget(LockKey key) => _keys.TryRemove(key, out _);

    /// <summary>Reverts a key to an earlier copy, as a failover to a lagging replica does.</summary>
    public void GoBackTo(LockKey key, SimLeaseStore earlier) => _keys[key] = earlier;

    /// <inheritdoc/>
    public ValueTask<StoreReply> PlaceAsync(LockKey key, StoreEffect effect) => Apply(key, effect);

    /// <inheritdoc/>
    public ValueTask<StoreReply> ReplaceAsync(LockKey key, StoreEffect effect) => Apply(key, effect);

    /// <inheritdoc/>
    public ValueTask<StoreReply> ExtendAsync(LockKey key, StoreEffect effect) => Apply(key, effect);

    /// <inheritdoc/>
    public ValueTask<StoreReply> RemoveAsync(LockKey key, StoreEffect effect) => Apply(key, effect);

    /// <inheritdoc/>
    public async ValueTask<StoredState> LoadAsync(LockKey key)
    {
        Interlocked.Increment(ref _loads);
        await LoadGate.ConfigureAwait(false);
        lock (this[key])
        {
            return this[key].Load(time.Monotonic());
        }
    }

    /// <inheritdoc/>
    public IDisposable? WatchOutside(LockKey key, Action onFreed) => null;

    private ValueTask<StoreReply> Apply(LockKey key, in StoreEffect effect)
    {
        lock (this[key])
        {
            return new(this[key].Apply(effect, time.Monotonic()));
        }
    }
}
