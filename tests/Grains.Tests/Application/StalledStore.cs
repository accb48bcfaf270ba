using LockActors.Actors;
using LockActors.Engine;
using LockActors.TestKit;

namespace LockActors.Grains.Tests;

/// <summary>A store that can hold back every new lease, as if it had too many to write.</summary>
internal sealed class StalledStore(TimeProvider time) : ILeaseStore
{
    public const string Cause = "the store is down";

    private readonly SharedLeaseStore _inner = new(time);
    private volatile TaskCompletionSource<bool>? _stall;
    private int _stalled;

    /// <summary>How many new leases it has held back.</summary>
    public int Stalled => Volatile.Read(ref _stalled);

    public bool IsDurable => true;

    public bool PlacesUnseen => true;

    public void Stall() => _stall = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public void Resume() => _stall!.SetResult(true);

    /// <summary>Fails the writes that it has held back.</summary>
    public void Fail() => _stall!.SetResult(false);

    public async ValueTask<StoreReply> PlaceAsync(LockKey key, StoreEffect effect)
    {
        if (_stall is { Task.IsCompleted: false } stall)
        {
            Interlocked.Increment(ref _stalled);
            if (!await stall.Task)
            {
                return StoreReply.Unanswered(Cause);
            }
        }

        return await _inner.PlaceAsync(key, effect);
    }

    public ValueTask<StoreReply> ReplaceAsync(LockKey key, StoreEffect effect) => _inner.ReplaceAsync(key, effect);

    public ValueTask<StoreReply> ExtendAsync(LockKey key, StoreEffect effect) => _inner.ExtendAsync(key, effect);

    public ValueTask<StoreReply> RemoveAsync(LockKey key, StoreEffect effect) => _inner.RemoveAsync(key, effect);

    public ValueTask<StoredState> LoadAsync(LockKey key) => _inner.LoadAsync(key);

    public IDisposable? WatchOutside(LockKey key, Action onFreed) => null;
}
