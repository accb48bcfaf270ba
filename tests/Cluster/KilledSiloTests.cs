using LockActors.Client;
using LockActors.TestKit;

namespace LockActors.Cluster;

/// <summary>A silo is killed (SIGKILL) while leases are in Redis.</summary>
[Collection(SilosOnRedisTests.Name)]
public sealed class KilledSiloTests(SilosOnRedis cluster) : ClusterTestBase(cluster)
{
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
        await host.KillAsync();

        Assert.True(((await ReadAfterFailoverAsync(key)).Holder?.ExpiresIn ?? default) < 2 * Ttl);
        var next = (await waiters[1].WaitAsync(Long)).Grant!;
        Assert.True(History.Now() >= dead.ValidUntil, "granted while the dead holder might have lived");
        Assert.True(next.Token > dead.Token);
    }

    [RedisFact]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Kill_OfTheHost_LetsOthersAcquireItsKeysAfterTheFailover()
    {
        var key = NewKey();
        var before = await GrantedAsync(key);
        var host = await HostOfAsync(key);
        await App.Service.ReleaseAsync(key, before.LeaseId);
        await host.KillAsync();

        Assert.Equal(LockState.Free, (await ReadAfterFailoverAsync(key)).State);
        var reply = await OtherApp.Service.AcquireAsync(key, Request(Long));

        Assert.Equal(LockOutcome.Granted, reply.Outcome);
        Assert.True(reply.Grant!.Token > before.Token);
    }

    private async Task<LockSnapshot> ReadAfterFailoverAsync(LockKey key)
    {
        LockSnapshot? found = null;
        await Poll.UntilAsync(
            async () => await Record.ExceptionAsync(async () => found = await OtherApp.Service.GetAsync(key)) is null,
            "another silo to serve the key",
            Long);
        return found!;
    }
}
