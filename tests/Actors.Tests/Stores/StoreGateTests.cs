using LockActors.Engine;
using LockActors.TestKit;

namespace LockActors.Actors.Tests;

/// <summary>The gate before the lease store.</summary>
public sealed class StoreGateTests : AcquireGateSuite
{
    [Fact]
    public async Task Acquire_AfterALateFailureWithoutACause_IsStillServedBesideCallsThatHang()
    {
        var (failure, never) = (new TaskCompletionSource(), new TaskCompletionSource());
        var store = new DelayedStore(Clock, key => key switch
        {
            "failing" => failure.Task,
            ['k', ..] => never.Task,
            _ => Task.CompletedTask,
        });
        using var service = new LocalLockService(new() { Store = store }, Clock);
        Hang(0);
        var failing = AcquireAsync(service, "failing");
        for (var round = 1; round < 4; round++)
        {
            Assert.True((await AcquireAsync(service, $"free{round}").Soon()).IsGranted);
            Clock.Advance(0.2);
            Hang(round);
        }

        failure.SetException(new IOException());

        Assert.Equal(LockOutcome.Unavailable, (await failing.Soon()).Outcome);
        Assert.True((await AcquireAsync(service, "free").Soon()).IsGranted);

        void Hang(int round) => Burst(service, round * AcquireGate.Capacity, AcquireGate.Capacity / 2);
    }

    protected override async Task WithServiceAsync(Func<ILockService, Task> test)
    {
        using var service = new LocalLockService(new() { Store = new DelayedStore(Clock, HoldBackAsync) }, Clock);
        await test(service);
    }

    private sealed class DelayedStore(TimeProvider time, Func<string, Task> delay) : ILeaseStore
    {
        private readonly SharedLeaseStore _inner = new(time);

        public bool IsDurable => true;

        public bool PlacesUnseen => true;

        public async ValueTask<StoreReply> PlaceAsync(LockKey key, StoreEffect effect)
        {
            await delay(key.Value);
            return await _inner.PlaceAsync(key, effect);
        }

        public ValueTask<StoreReply> ReplaceAsync(LockKey key, StoreEffect effect) => _inner.ReplaceAsync(key, effect);

        public ValueTask<StoreReply> ExtendAsync(LockKey key, StoreEffect effect) => _inner.ExtendAsync(key, effect);

        public ValueTask<StoreReply> RemoveAsync(LockKey key, StoreEffect effect) => _inner.RemoveAsync(key, effect);

        public ValueTask<StoredState> LoadAsync(LockKey key) => _inner.LoadAsync(key);

        public IDisposable? WatchOutside(LockKey key, Action onFreed) => null;
    }
}
