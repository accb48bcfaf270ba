using LockActors.TestKit;

namespace LockActors.Cluster;

/// <summary>With a colocated directory, a silo takes its grains and their directory entries along when it ends.
/// </summary>
[Trait(TestLength.Name, TestLength.Long)]
public sealed class ColocatedDirectoryTests(ColocatedCluster cluster)
    : ClusterTestBase(cluster), IClassFixture<ColocatedCluster>
{
    [RedisFact]
    public async Task Drain_OfTheHost_MovesTheLeaseAndTheQueue_WhichStayWhenTheSiloReturns()
    {
        var key = NewKey();
        var holder = await GrantedAsync(key);
        var waiters = await QueueAsync(key, 3);

        Assert.Equal(0, await (await HostOfAsync(key)).DrainAsync());
        var next = await HostOfAsync(key);
        await InitializeAsync();

        Assert.Equal(RenewOutcome.Renewed, (await RenewAsync(key, holder.LeaseId)).Outcome);
        Assert.Equal(next, await HostOfAsync(key));
        await ServeInOrderAsync(key, holder, waiters);
        await NothingIsLeftAsync();
    }

    [RedisFact]
    public async Task Kill_OfTheHost_LeavesTheLockWithItsHolder()
    {
        var key = NewKey();
        var holder = await GrantedAsync(key);

        await (await HostOfAsync(key)).KillAsync();

        Assert.Equal(RenewOutcome.Renewed, (await RenewAsync(key, holder.LeaseId)).Outcome);
        Assert.Equal(LockOutcome.Busy, (await OtherApp.Service.AcquireAsync(key, Request(TimeSpan.Zero))).Outcome);
    }
}
