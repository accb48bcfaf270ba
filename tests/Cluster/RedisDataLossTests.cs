using LockActors.Client;
using LockActors.TestKit;

namespace LockActors.Cluster;

/// <summary>The Redis that keeps the leases is killed and starts again with nothing in it.</summary>
[Collection(SilosOnRedisTests.Name)]
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class RedisDataLossTests(SilosOnRedis cluster) : ClusterTestBase(cluster)
{
    [RedisFact]
    public async Task Loss_OfRedis_CostsNoHeldLock()
    {
        var key = NewKey();
        var ttl = TimeSpan.FromSeconds(10);
        await using var handle = await App.Locks.AcquireAsync(key, new AcquireOptions { Ttl = ttl, Wait = Long });
        var waiters = await QueueAsync(key, 1);

        await Cluster.Leases!.RestartAsync(keepData: false);

        var restarted = handle.ValidUntil;
        await Poll.UntilAsync(() => handle.ValidUntil > restarted || !handle.IsHeld, "a renewal or a loss", Long);
        Assert.True(handle.IsHeld);
        Assert.False(waiters[0].IsCompleted);
        await handle.DisposeAsync();
        var next = (await waiters[0].WaitAsync(Long)).Grant!;
        Assert.True(next.Token > handle.Token);
        Assert.Equal(ReleaseOutcome.Released, (await App.Service.ReleaseAsync(key, next.LeaseId)).Outcome);
    }

    [RedisFact]
    public async Task Loss_OfRedis_LeavesTokensGrowing()
    {
        var key = NewKey();
        var before = await GrantedAsync(key);
        await App.Service.ReleaseAsync(key, before.LeaseId);
        await Cluster.Leases!.KillAsync();

        var meanwhile = await App.Service.AcquireAsync(key, Request(TimeSpan.Zero));
        Assert.NotEqual(LockOutcome.Granted, meanwhile.Outcome);

        await Cluster.Leases.RestartAsync(keepData: false);
        var after = (await App.Service.AcquireAsync(key, Request(Long))).Grant!;

        Assert.True(after.Token > before.Token);
    }

    [RedisFact]
    [Trait(TestLength.Name, TestLength.Long)]
    public async Task Loss_OfTheMembershipTable_IsOverWhenTheSilosHaveJoinedAnew()
    {
        await using var handle = await App.Locks.AcquireAsync(
            NewKey(), new AcquireOptions { Ttl = LongTtl, Wait = Long });

        var outages = Cluster.Silos.Select(silo => silo.Outages.Count).ToList();
        await Cluster.Membership.RestartAsync(keepData: false);

        await Poll.UntilAsync(
            () => Cluster.Silos.Zip(outages).All(pair => pair.First.Outages.Count > pair.Second),
            "all silos to end",
            Long);
        var before = handle.ValidUntil + Moment;
        await Cluster.UntilWholeAsync(App);
        await Poll.UntilAsync(() => handle.ValidUntil > before || !handle.IsHeld, "a renewal or a loss", Long);
        Assert.True(handle.IsHeld);
        Assert.Equal(handle.Token, (await App.Service.GetAsync(handle.Key)).Holder!.Token);
    }
}
