using LockActors.Actors;
using LockActors.Engine;
using LockActors.TestKit;

namespace LockActors.Simulation.SlowCalls;

/// <summary>A healthy lease store that takes a few milliseconds for each call.</summary>
internal sealed class DistantStore(Node silo) : ILeaseStore
{
    private static readonly TimeSpan Latency = TimeSpan.FromMilliseconds(5);

    private readonly SharedLeaseStore _store = new(silo);

    public bool IsDurable => true;

    public bool RecordsHolders => true;

    public ValueTask<StoreReply> PlaceAsync(LockKey key, StoreEffect effect) =>
        DelayAsync(_store.PlaceAsync(key, effect));

    public ValueTask<StoreReply> ReplaceAsync(LockKey key, StoreEffect effect) =>
        DelayAsync(_store.ReplaceAsync(key, effect));

    public ValueTask<StoreReply> ExtendAsync(LockKey key, StoreEffect effect) =>
        DelayAsync(_store.ExtendAsync(key, effect));

    public ValueTask<StoreReply> RemoveAsync(LockKey key, StoreEffect effect) =>
        DelayAsync(_store.RemoveAsync(key, effect));

    public ValueTask<StoredState> LoadAsync(LockKey key) => DelayAsync(_store.LoadAsync(key));

    public IDisposable? WatchOutside(LockKey key, Action onFreed) => null;

    private async ValueTask<T> DelayAsync<T>(ValueTask<T> reply)
    {
        await Task.Delay(Latency, silo);
        return await reply;
    }
}
