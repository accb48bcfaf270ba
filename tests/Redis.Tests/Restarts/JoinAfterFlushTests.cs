using LockActors.Actors;
using LockActors.Engine;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>A flush closes no connection, and a lease that another process has restored from outdated memory looks like
/// any other. So only the script of an extension can show that the lease must admit no holder. The store's clock is
/// stopped, so that no poll shows it first.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class JoinAfterFlushTests
{
    private static readonly LockKey Key = "k";

    [RedisTheory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task Join_BeforeTheLossIsNoticed_ExtendsTheLeaseAndAdmitsNoHolder(bool hasPermits, bool atStandby)
    {
        await using var rig = await RedisRig.StartAsync();
        var (store, placed) = await PlaceAsync(rig, hasPermits);
        await rig.Server.AskAsync("DEL {lock:}:server");

        var reply = await store.ExtendAsync(Key, SharedLeaseWrites.Join(placed, atStandby));

        Assert.Equal((StoreOutcome.Done, true), (reply.Outcome, reply.AdmitsNoHolder));
    }

    [RedisFact]
    public async Task Join_AtAKnownServer_NeedsNoProbe()
    {
        await using var rig = await RedisRig.StartAsync();
        var (store, placed) = await PlaceAsync(rig, hasPermits: false);
        var grace = store.Grace!.Monitor.Periods.All[0];
        grace.OnPollSkipped();

        var reply = await store.ExtendAsync(Key, SharedLeaseWrites.Join(placed, atStandby: false));

        Assert.Equal((StoreOutcome.Done, false), (reply.Outcome, reply.AdmitsNoHolder));
        Assert.True(grace.IsUnwatched);
    }

    private static async Task<(RedisLeaseStore Store, StoreEffect Placed)> PlaceAsync(RedisRig rig, bool hasPermits)
    {
        var store = (RedisLeaseStore)rig.Store(
            options => options with { YoungMasters = YoungMasters.Exclude, GracePeriod = TimeSpan.FromMinutes(5) },
            time: new SimClock());
        var write = SharedLeaseWrites.Place(hasPermits);
        await store.WarmAsync();
        Assert.Equal(StoreOutcome.Done, (await store.PlaceAsync(Key, write)).Outcome);

        // The probes of the connect end here.
        await store.Grace!.Monitor.ProbeAgainAsync(store.Grace.Monitor.Periods.All[0]);
        return (store, write);
    }
}
