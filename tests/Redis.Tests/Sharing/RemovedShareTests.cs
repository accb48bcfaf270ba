using LockActors.Actors;
using LockActors.Engine;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>A cluster's lease has left a lock that another lock service still shares. The fencing counter does not show
/// whether another activation has removed it, or Redis has lost it.</summary>
public sealed class RemovedShareTests
{
    private static readonly LockKey Key = "k";

    [RedisTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Extension_OfALeaseThatAnotherActivationHasRemoved_IsRefused(bool hasPermits)
    {
        await using var rig = await RedisRig.StartAsync();
        var (store, extension) = await ShareAndRemoveAsync(rig, hasPermits);

        Assert.Equal(StoreOutcome.Refused, (await store.ExtendAsync(Key, extension)).Outcome);
        Assert.Single((await store.LoadAsync(Key)).Leases);
    }

    [RedisTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Extension_AfterADataLossWithoutAGracePeriod_RestoresItsLease(bool hasPermits)
    {
        await using var rig = await RedisRig.StartAsync();
        var (store, extension) = await ShareAndRemoveAsync(rig, hasPermits);
        await rig.Server.AskAsync("DEL {lock:}:server");

        Assert.Equal(StoreOutcome.Done, (await store.ExtendAsync(Key, extension)).Outcome);
        Assert.Equal(2, (await store.LoadAsync(Key)).Leases.Length);
    }

    private static async Task<(ILeaseStore Store, StoreEffect Extension)> ShareAndRemoveAsync(
        RedisRig rig, bool hasPermits)
    {
        var store = rig.Store(static options =>
            options with { YoungMasters = YoungMasters.Exclude, GracePeriod = TimeSpan.Zero });
        var own = SharedLeaseWrites.Place(hasPermits).WithJournal(version: 1);
        var other = SharedLeaseWrites.Place(hasPermits, service: 2) with { Token = new(2) };
        var removal = new StoreEffect { Verb = StoreVerb.Remove, Lease = own.Lease, OldLeftAtMost = TimeSpan.MaxValue };
        await store.WarmAsync();
        Assert.Equal(StoreOutcome.Done, (await store.PlaceAsync(Key, own)).Outcome);
        Assert.Equal(StoreOutcome.Done, (await store.PlaceAsync(Key, other)).Outcome);
        Assert.Equal(StoreOutcome.Done, (await store.RemoveAsync(Key, removal)).Outcome);
        return (store, (own with { Verb = StoreVerb.Extend }).WithJournal(version: 2));
    }
}
