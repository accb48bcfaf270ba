using LockActors.Actors;
using LockActors.Engine;
using LockActors.TestKit;

namespace LockActors.Simulation.SlowCalls;

/// <summary>A healthy lease store that takes a few milliseconds for each call.</summary>
internal sealed class DistantStore(Node silo, SharedLeaseStore store) : ILeaseStore
{
    private static readonly TimeSpan Latency = TimeSpan.FromMilliseconds(5);

    public bool IsDurable => true;

    public bool RecordsHolders => true;

    public required bool PlacesUnseen { get; init; }

    public ValueTask<StoreReply> PlaceAsync(LockKey key, StoreEffect effect) =>
        DelayAsync(store.PlaceAsync(key, effect));

    public ValueTask<StoreReply> ReplaceAsync(LockKey key, StoreEffect effect) =>
        DelayAsync(store.ReplaceAsync(key, effect));

    public ValueTask<StoreReply> ExtendAsync(LockKey key, StoreEffect effect) =>
        DelayAsync(store.ExtendAsync(key, effect));

    public ValueTask<StoreReply> RemoveAsync(LockKey key, StoreEffect effect) =>
        DelayAsync(store.RemoveAsync(key, effect));

    public ValueTask<StoredState> LoadAsync(LockKey key) => DelayAsync(store.LoadAsync(key));

    public IDisposable? WatchOutside(LockKey key, Action onFreed) => null;

    private async ValueTask<T> DelayAsync<T>(ValueTask<T> reply)
    {
        await Task.Delay(Latency, silo);
        return await reply;
    }
}
