using LockActors.Actors;
using LockActors.Engine;

namespace LockActors.TestKit;

/// <summary>A decorator that reports one write as failed, and makes it when the test says so. A command on a broken
/// connection can arrive like that, after those on the next connection.</summary>
internal sealed class LateWriteStore(ILeaseStore inner, Predicate<StoreEffect> isLate) : ILeaseStore
{
    private Func<ValueTask<StoreReply>>? _lateWrite;

    public bool IsDurable => inner.IsDurable;

    public bool PlacesUnseen => inner.PlacesUnseen;

    public bool SharesReaders => inner.SharesReaders;

    public Task DeliverAsync() => _lateWrite!().AsTask();

    public ValueTask<StoreReply> PlaceAsync(LockKey key, StoreEffect effect) =>
        WriteAsync(effect, () => inner.PlaceAsync(key, effect));

    public ValueTask<StoreReply> ReplaceAsync(LockKey key, StoreEffect effect) => inner.ReplaceAsync(key, effect);

    public ValueTask<StoreReply> ExtendAsync(LockKey key, StoreEffect effect) =>
        WriteAsync(effect, () => inner.ExtendAsync(key, effect));

    public ValueTask<StoreReply> RemoveAsync(LockKey key, StoreEffect effect) => inner.RemoveAsync(key, effect);

    public ValueTask<StoredState> LoadAsync(LockKey key) => inner.LoadAsync(key);

    public IDisposable? WatchOutside(LockKey key, Action onFreed) => inner.WatchOutside(key, onFreed);

    private ValueTask<StoreReply> WriteAsync(StoreEffect effect, Func<ValueTask<StoreReply>> write)
    {
        if (_lateWrite is not null || !isLate(effect))
        {
            return write();
        }

        _lateWrite = write;
        return new(StoreReply.Failed);
    }
}
