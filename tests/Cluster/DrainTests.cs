using LockActors.TestKit;

namespace LockActors.Cluster;

/// <summary>A silo leaves in order (SIGTERM).</summary>
[Collection(SilosOnRedisTests.Name)]
public sealed class DrainTests(SilosOnRedis cluster) : ClusterTestBase(cluster)
{
    [RedisFact]
    public async Task Drain_OfTheHost_MovesLeasesAndQueues()
    {
        var key = NewKey();
        var holder = await GrantedAsync(key);
        var waiters = await QueueAsync(key, 3);
        var host = await HostOfAsync(key);

        var code = await host.DrainAsync();

        Assert.True(code == 0, $"The exit code is {code}; {Cluster.Tails}");
        Assert.NotEqual(host, await HostOfAsync(key));
        Assert.Equal(RenewOutcome.Renewed, (await RenewAsync(key, holder.LeaseId)).Outcome);
        await ServeInOrderAsync(key, holder, waiters);
        await NothingIsLeftAsync();
    }

    [RedisFact]
    [Trait(TestLength.Name, TestLength.Medium)]
    public Task Drain_WhileLocksAreReleased_KeepsEveryQueueInOrder() => DrainWhileReleasedAsync(times: 1);

    [RedisFact]
    [Trait(TestLength.Name, TestLength.Long)]
    public Task Drain_TwentyTimesWhileLocksAreReleased_KeepsEveryQueueInOrder() => DrainWhileReleasedAsync(times: 20);

    /// <summary>What a silo leaves is all that is known of the lease then.</summary>
    [RedisFact]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Drain_WhileRedisRestartsWithoutData_CostsNoHeldLock()
    {
        var key = NewKey();
        var holder = await GrantedAsync(key);
        var waiters = await QueueAsync(key, 2);
        var host = await HostOfAsync(key);

        await Task.WhenAll(host.DrainAsync(), Cluster.Leases!.RestartAsync(keepData: false));

        Assert.Equal(RenewOutcome.Renewed, (await RenewAsync(key, holder.LeaseId)).Outcome);
        await ServeInOrderAsync(key, holder, waiters);
    }

    [RedisFact]
    [Trait(TestLength.Name, TestLength.Long)]
    public async Task Drain_OfEverySiloInTurnUnderLoad_KeepsEveryPromise()
    {
        var history = new History(seed: 5, Cluster.Silos);
        var load = new Workload([App, OtherApp], history, Prefix, keys: 20);
        var faults = new Faults(Cluster, App, history);
        var running = load.RunAsync(workers: 16);
        await Faults.PassAsync(TimeSpan.FromSeconds(3));
        foreach (var silo in Cluster.Silos)
        {
            await faults.DrainAsync(silo);
        }

        // Order is compared only where no fault is near, and tests before this one may have ended silos.
        var (since, now) = (history.Faults.Max(fault => fault.Until), History.Now());
        await Faults.PassAsync(
            (since > now ? since - now : TimeSpan.Zero) + History.Settling
            + TimeSpan.FromSeconds(5));
        load.End();
        await running.WaitAsync(Long);

        history.Check(
            static history => Assert.True(history.InOrder > 0),
            static history => Assert.DoesNotContain(
                history.Granted, attempt => attempt.Release is "NotHeld" or "False"));
        await NothingIsLeftAsync();
    }

    private async Task DrainWhileReleasedAsync(int times)
    {
        for (var i = 0; i < times; i++)
        {
            await InitializeAsync();
            var keys = Enumerable.Range(0, 6).Select(_ => NewKey()).ToList();
            var holders = await Task.WhenAll(keys.Select(key => GrantedAsync(key)));
            var waiters = await Task.WhenAll(keys.Select(key => QueueAsync(key, 4)));
            var host = await HostOfAsync(keys[0]);

            var draining = host.DrainAsync();
            await Task.WhenAll(keys.Select((key, at) => ServeInOrderAsync(key, holders[at], waiters[at])));

            Assert.Equal(0, await draining);
        }

        await NothingIsLeftAsync();
    }
}
