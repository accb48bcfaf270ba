using LockActors.Client;
using LockActors.TestKit;

namespace LockActors.Cluster;

/// <summary>A silo is killed (SIGKILL) while leases are in Redis.</summary>
[Collection(RedisClusterTests.Name)]
public sealed class KilledSiloTests(RedisCluster cluster) : ClusterTestBase(cluster)
{
    /// <summary>How long the other silos may take to find out and to go on, which takes 5 s on an idle machine. A lease
    /// that was not known to be over would last for a minute.</summary>
    private static readonly TimeSpan Takeover = TimeSpan.FromSeconds(25);

    [RedisFact]
    public async Task Kill_OfTheHostOfAHeldKey_LeavesTheLockWithItsHolderUntilItsRelease()
    {
        var key = NewKey();
        var holder = await GrantedAsync(key);
        var waiters = await QueueAsync(key, 1);

        await (await HostOfAsync(key)).KillAsync();

        Assert.Equal(RenewOutcome.Renewed, (await RenewAsync(key, holder.LeaseId)).Outcome);
        Assert.Equal(holder.Token, (await App.Service.GetAsync(key)).Holder!.Token);
        await ServeInOrderAsync(key, holder, waiters);
    }

    [RedisFact]
    [Trait(TestLength.Name, TestLength.Long)]
    public async Task Kill_OfTheHostOfAHeldKey_IsNotNoticedByItsHolder()
    {
        var key = NewKey();
        await using var handle = await App.Locks.AcquireAsync(
            key, new AcquireOptions { Ttl = TimeSpan.FromSeconds(30), Wait = Long });

        await (await HostOfAsync(key)).KillAsync();

        var before = handle.ValidUntil + Moment;
        await Poll.UntilAsync(() => handle.ValidUntil > before || !handle.IsHeld, "a renewal or a loss", Long);
        Assert.True(handle.IsHeld);
        Assert.Equal(handle.Token, (await App.Service.GetAsync(key)).Holder!.Token);
        Assert.True(await handle.ReleaseAsync());
    }

    [RedisFact]
    [Trait(TestLength.Name, TestLength.Long)]
    public async Task Kill_OfTheHost_LetsTheNextInWhenTheLeaseOfADeadHolderIsOver()
    {
        var key = NewKey();
        var before = await GrantedAsync(key);
        var waiters = await QueueAsync(key, 2, Ttl);
        var host = await HostOfAsync(key);

        // Only now does the time of the holder begin that is dead.
        await App.Service.ReleaseAsync(key, before.LeaseId);
        var dead = (await waiters[0].WaitAsync(Long)).Grant!;
        var killedAt = LivedTime.Now;
        await host.KillAsync();

        var next = (await waiters[1].WaitAsync(Long)).Grant!;
        Assert.True(History.Now() >= dead.ValidUntil, "granted while the dead holder might have lived");
        Assert.InRange(LivedTime.Since(killedAt), TimeSpan.Zero, Ttl + Takeover);
        Assert.True(next.Token > dead.Token);
    }

    [RedisFact]
    public async Task Kill_OfTheHost_LetsOthersAcquireItsKeysSoon()
    {
        var key = NewKey();
        var before = await GrantedAsync(key);
        var host = await HostOfAsync(key);
        await App.Service.ReleaseAsync(key, before.LeaseId);
        await host.KillAsync();
        var killedAt = LivedTime.Now;

        var reply = await OtherApp.Service.AcquireAsync(key, Request(Long));

        Assert.Equal(LockOutcome.Granted, reply.Outcome);
        Assert.InRange(LivedTime.Since(killedAt), TimeSpan.Zero, Takeover);
        Assert.True(reply.Grant!.Token > before.Token);
    }
}
