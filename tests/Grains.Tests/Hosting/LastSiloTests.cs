using LockActors.Actors;
using LockActors.Client.Orleans;
using LockActors.Engine;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Grains.Tests;

/// <summary>The last silo of a cluster stops: nothing takes over what its keys owe the lease store.</summary>
public sealed class LastSiloTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    [Fact]
    public async Task Stop_RemovesTheReleasedLeasesThatTheStoreStillHas()
    {
        var store = new FailingStore();
        var builder = PatientCluster.InProcessBuilder(1).ConfigureSilo((_, silo) =>
        {
            silo.Services.AddKeyedSingleton<TimeProvider>(TimeProviderNames.Grains, new SimClock());
            silo.AddLockGrains(options => options.Store = store);
        });
        await using var cluster = builder.Build();
        await cluster.DeployAsync();
        using (var service = new OrleansLockService(cluster.Client))
        {
            var grant = (await service.AcquireAsync("k", new() { Id = RequestId.New() })).Grant!;
            store.Fails = true;
            Assert.Equal(ReleaseOutcome.Released, (await service.ReleaseAsync("k", grant.LeaseId)).Outcome);

            // The clock of the silo's locks stands still, so the actor does not ask again before the silo stops.
            await Poll.UntilAsync(() => store.Failures == 1, "a removal that fails", Patience);
            store.Fails = false;
            Assert.False(store.IsEmpty);
        }

        await cluster.StopAllSilosAsync();

        Assert.True(store.IsEmpty);
    }

    /// <summary>One lease in memory, as durable as this process, whose removals may fail.</summary>
    private sealed class FailingStore : ILeaseStore
    {
        private volatile bool _fails;
        private volatile bool _placed;
        private int _failures;

        public bool Fails
        {
            set => _fails = value;
        }

        public bool IsEmpty => !_placed;

        public int Failures => Volatile.Read(ref _failures);

        public bool IsDurable => true;

        public ValueTask<StoreReply> PlaceAsync(LockKey key, StoreEffect effect)
        {
            _placed = true;
            return new(StoreReply.Done);
        }

        public ValueTask<StoreReply> ReplaceAsync(LockKey key, StoreEffect effect) => PlaceAsync(key, effect);

        public ValueTask<StoreReply> ExtendAsync(LockKey key, StoreEffect effect) => new(StoreReply.Done);

        public ValueTask<StoreReply> RemoveAsync(LockKey key, StoreEffect effect)
        {
            if (_fails)
            {
                Interlocked.Increment(ref _failures);
                return new(StoreReply.Failed);
            }

            _placed = false;
            return new(StoreReply.Done);
        }

        public ValueTask<StoredState> LoadAsync(LockKey key) => new(new StoredState(IsKnown: true));

        public IDisposable? WatchOutside(LockKey key, Action onFreed) => null;
    }
}
