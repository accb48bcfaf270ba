using LockActors.Actors;
using LockActors.Engine;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>A standby removes no lease from a server that may have lost some of its holders.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class StandbyRemovalTests
{
    private const string Exists = "EXISTS lock:k";
    private static readonly LockKey Key = "k";

    [RedisTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Removal_AtAPromotedReplica_LeavesTheLease(bool isShared)
    {
        await using var pair = await ReplicatedRedis.StartAsync();
        await using var address = RedisPath.To(pair.Master);
        await using var rig = new RedisRig { Servers = [] };
        var store = rig.Store(
            options => WithGracePeriod(options) with { Masters = [$"{address.EndPoint},{PatientRedis.Words}"] });
        var removal = await PlaceAsync(store, isShared);
        var isNoticed = false;
        store.MayHaveForgotten += () => Volatile.Write(ref isNoticed, true);
        await pair.UntilCaughtUpAsync();
        await pair.FailOverAsync();
        address.LeadTo(pair.Master);

        await Poll.UntilAsync(
            async () =>
            {
                var wasNoticed = Volatile.Read(ref isNoticed);
                Assert.Equal(StoreOutcome.Failed, (await store.RemoveAsync(Key, removal)).Outcome);
                return wasNoticed;
            },
            "a removal in the grace period",
            LockRequests.Patience);

        Assert.Equal("1", await pair.Master.AskAsync(Exists));
    }

    /// <summary>No connection closes, so only the removal's own script can show that the server has changed.</summary>
    [RedisTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Removal_BeforeTheLossIsNoticed_LeavesTheLease(bool isShared)
    {
        await using var rig = await RedisRig.StartAsync();
        var store = rig.Store(WithGracePeriod);
        var removal = await PlaceAsync(store, isShared);
        await rig.Server.AskAsync("DEL {lock:}:server");

        Assert.Equal(StoreOutcome.Failed, (await store.RemoveAsync(Key, removal)).Outcome);
        Assert.Equal("1", await rig.Server.AskAsync(Exists));
    }

    [RedisFact]
    public async Task Removal_AfterTheGracePeriod_RemovesTheLease()
    {
        await using var rig = await RedisRig.StartAsync();
        var store = rig.Store(options => WithGracePeriod(options) with { GracePeriod = TimeSpan.FromSeconds(1) });
        var removal = await PlaceAsync(store, isShared: false);
        await rig.Server.AskAsync("DEL {lock:}:server");

        await Poll.UntilAsync(
            async () => (await store.RemoveAsync(Key, removal)).Outcome == StoreOutcome.Done,
            "the removal",
            LockRequests.Patience);

        Assert.Equal("0", await rig.Server.AskAsync(Exists));
    }

    /// <summary>A new lease needs a probe after the polls that an idle process has skipped.</summary>
    [RedisFact]
    public async Task Removal_AtAKnownServer_NeedsNoProbe()
    {
        await using var rig = await RedisRig.StartAsync();
        var store = (RedisLeaseStore)rig.Store(WithGracePeriod, time: new SimClock());
        var removal = await PlaceAsync(store, isShared: false);
        var grace = store.Grace!.Monitor.Periods.All[0];

        // Any other probe would make up for the poll too. No timer starts one, and those of the connect end here.
        await store.Grace.Monitor.ProbeAgainAsync(grace);
        grace.OnPollSkipped();

        Assert.Equal(StoreOutcome.Done, (await store.RemoveAsync(Key, removal)).Outcome);
        Assert.True(grace.IsUnwatched);
    }

    private static RedisLeaseOptions WithGracePeriod(RedisLeaseOptions options) =>
        options with { YoungMasters = YoungMasters.Exclude, GracePeriod = TimeSpan.FromMinutes(5) };

    /// <returns>The removal of the lease, as a standby sends it.</returns>
    private static async Task<StoreEffect> PlaceAsync(ILeaseStore store, bool isShared)
    {
        var write = isShared ? SharedLeaseWrites.Place(hasPermits: false) : LeaseWrites.Of(1);
        await store.WarmAsync();
        Assert.Equal(StoreOutcome.Done, (await store.PlaceAsync(Key, write)).Outcome);
        return StandbyRemovals.Of(write.Lease);
    }
}
