using LockActors.TestKit;

namespace LockActors.Cluster;

/// <summary>Silos that keep their leases on a Redlock quorum shut down and are killed.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class RedlockTests(RedlockTests.RedlockCluster cluster)
    : ClusterTestBase(cluster), IClassFixture<RedlockTests.RedlockCluster>
{
    [RedisFact]
    public async Task Drain_OfTheHost_KeepsTheHolderAndTheQueue()
    {
        var key = NewKey();
        var holder = await GrantedAsync(key);
        var waiters = await QueueAsync(key, 3);

        Assert.Equal(0, await (await HostOfAsync(key)).DrainAsync());

        Assert.Equal(RenewOutcome.Renewed, (await RenewAsync(key, holder.LeaseId)).Outcome);
        await ServeInOrderAsync(key, holder, waiters);
    }

    [RedisFact]
    public async Task Kill_OfTheHost_LeavesTheLockWithItsHolderUntilItsRelease()
    {
        var key = NewKey();
        var holder = await GrantedAsync(key);
        var waiters = await QueueAsync(key, 1);

        await (await HostOfAsync(key)).KillAsync();

        Assert.Equal(RenewOutcome.Renewed, (await RenewAsync(key, holder.LeaseId)).Outcome);
        await ServeInOrderAsync(key, holder, waiters);
    }

    /// <summary>Three silos on three Redis masters.</summary>
    public sealed class RedlockCluster : SilosOnRedis
    {
        private protected override LeaseHome Home => LeaseHome.Redlock;
    }
}
