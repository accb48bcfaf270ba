using LockActors.Actors;
using LockActors.Engine;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

public sealed class LeaseRestorerTests
{
    [Theory]
    [InlineData(1, 1, 0)]
    [InlineData(LeaseRestorer.BatchSize + 1, LeaseRestorer.BatchSize, 1)]
    public async Task Restore_OfMoreThanOneBatch_ExtendsTheGracePeriodUntilItIsDone(
        int leases, int firstBatch, int extensions)
    {
        var (clock, store) = (new SimClock(), new SlowStore());
        using var service = new LocalLockService(new LocalLockOptions { Store = store }, clock);
        for (var i = 0; i < leases; i++)
        {
            await service.TakeAsync($"key-{i}", TimeSpan.FromMinutes(10));
        }

        var timers = clock.ArmedTimers;
        store.LoseData();

        await Poll.UntilAsync(() => clock.ArmedTimers > timers, "the wait for the batch", LockRequests.Patience);
        Assert.Equal((firstBatch, extensions), store.Counts);
        store.Reply.SetResult(StoreReply.Done);
        await Poll.UntilAsync(
            () =>
            {
                clock.Advance(0.01);
                return store.Counts == (leases, 0);
            },
            "all leases",
            LockRequests.Patience);
    }

    private sealed class SlowStore : ILeaseStore, IHasGracePeriod, IDisposable
    {
        private int _writes;
        private int _extensions;

        public event Action? MayHaveForgotten;

        public TaskCompletionSource<StoreReply> Reply { get; } = new();

        public (int Writes, int Extensions) Counts => (Volatile.Read(ref _writes), Volatile.Read(ref _extensions));

        public bool IsDurable => false;

        public void LoseData() => MayHaveForgotten?.Invoke();

        public IDisposable ExtendGracePeriod()
        {
            Interlocked.Increment(ref _extensions);
            return this;
        }

        public void Dispose() => Interlocked.Decrement(ref _extensions);

        public ValueTask<StoreReply> ExtendAsync(LockKey key, StoreEffect effect)
        {
            Interlocked.Increment(ref _writes);
            return new(Reply.Task);
        }

        public ValueTask<StoreReply> PlaceAsync(LockKey key, StoreEffect effect) => new(StoreReply.Done);

        public ValueTask<StoreReply> ReplaceAsync(LockKey key, StoreEffect effect) => new(StoreReply.Done);

        public ValueTask<StoreReply> RemoveAsync(LockKey key, StoreEffect effect) => new(StoreReply.Done);

        public ValueTask<StoredState> LoadAsync(LockKey key) => throw new NotSupportedException();

        public IDisposable? WatchOutside(LockKey key, Action onFreed) => null;
    }
}
