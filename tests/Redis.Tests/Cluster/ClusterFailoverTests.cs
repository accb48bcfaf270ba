using LockActors.Actors;
using LockActors.Redis.Scripts;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>Each shard of a Redis Cluster has a grace period of its own. Each service stands for a process.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class ClusterFailoverTests(ClusterFailoverTests.TwoShards cluster)
    : IClassFixture<ClusterFailoverTests.TwoShards>
{
    [RedisFact]
    public async Task Failover_OfOneShard_RestoresItsLeasesInAGracePeriodOfThatShardAlone()
    {
        await using var rig = new RedisRig { Servers = [] };
        var redis = cluster.Redis;
        var (failing, healthy) = (await KeysOfAsync(redis, 0), await KeysOfAsync(redis, 1));
        var (holder, other) = (Service(rig), Service(rig));
        var grant = await holder.TakeSoonAsync(failing[0], 2 * LockRequests.Patience);
        await other.ReleaseAsync(await other.TakeSoonAsync(healthy[0]));
        var replica = redis.Servers[2];

        // The replica has lost the lease by the time that it takes over.
        await redis.Servers[0].AskAsync($"DEL lock:{failing[0]} {{lock:{failing[0]}}}:fence");
        await Poll.UntilAsync(
            async () => await replica.AskAsync("DBSIZE") == await redis.Servers[0].AskAsync("DBSIZE"),
            "the replica",
            LockRequests.Patience);
        await redis.FailOverAsync(master: 0, replica: 2);

        await Poll.UntilAsync(
            async () => await replica.AskAsync($"KEYS lock:{failing[0]}") == "1",
            "the lease",
            LockRequests.Patience / 2);
        await UntilRefusedByGracePeriodAsync(other, failing[1]);
        await other.TakeSoonAsync(healthy[1]);
        await holder.RenewSoonAsync(grant);
    }

    /// <summary>The old master stays up and redirects, so no connection ends. The replica has its master's marker, and
    /// knows the script, as one does that was the master before. The paused clock keeps the store from probing.
    /// </summary>
    [RedisFact]
    public async Task Failover_ThatNoProbeHasSeen_StopsTheNextGrant()
    {
        await using var redis = await RedisCluster.StartAsync(masters: 2);
        var replica = redis.Servers[await redis.AddReplicaAsync(master: 0)];
        await redis.UntilSettledAsync();
        await TwoShards.EndGracePeriodsAsync(redis);
        await using var rig = new RedisRig { Servers = [replica] };
        var keys = await KeysOfAsync(redis, 0);
        var service = rig.Service(rig.Store(options => WithLongGrace(options, redis), time: new SimClock()));
        await service.ReleaseAsync(await service.TakeSoonAsync(keys[0]));
        await (await rig.ConnectAsync()).GetServer(replica.EndPoint).ScriptLoadAsync(LeaseScripts.Leases.Text);
        await Poll.UntilAsync(
            async () => await replica.AskAsync("DBSIZE") == await redis.Servers[0].AskAsync("DBSIZE"),
            "the replica",
            LockRequests.Patience);

        await replica.AskAsync("CLUSTER FAILOVER TAKEOVER");
        await Poll.UntilAsync(
            async () => (await redis.Servers[0].AskAsync("INFO replication")).Contains(
                "role:slave", StringComparison.Ordinal),
            "the old master to step down",
            LockRequests.Patience);

        await UntilRefusedByGracePeriodAsync(service, keys[1]);
    }

    /// <summary>No attempt may be granted. The first ones can fail in StackExchange.Redis, which sends no write to a
    /// master that it still takes for a replica.</summary>
    private static Task UntilRefusedByGracePeriodAsync(LocalLockService service, LockKey key) => Poll.UntilAsync(
        async () =>
        {
            var reply = await service.TryAsync(key);
            Assert.Equal(LockOutcome.Unavailable, reply.Outcome);
            return reply.Cause?.Contains("(GracePeriod)", StringComparison.Ordinal) == true;
        },
        "the grace period",
        LockRequests.Patience);

    private static RedisLeaseOptions WithLongGrace(RedisLeaseOptions options, RedisCluster redis) => options with
    {
        Masters = [$"{redis.ConnectionString},{PatientRedis.Words}"],
        YoungMasters = YoungMasters.Exclude,
        GracePeriod = TimeSpan.FromMinutes(5),
    };

    private static async Task<LockKey[]> KeysOfAsync(RedisCluster redis, int shard)
    {
        List<LockKey> keys = [];
        for (var number = 0; keys.Count < 2; number++)
        {
            if (await redis.OwnerOfAsync($"lock:key/{number}") == shard)
            {
                keys.Add($"key/{number}");
            }
        }

        return [.. keys];
    }

    private LocalLockService Service(RedisRig rig) => rig.Service(options => WithLongGrace(options, cluster.Redis));

    /// <summary>Two masters, of which the first has a replica.</summary>
    public sealed class TwoShards() : ServersFixture<RedisCluster>(static async () =>
    {
        var redis = await RedisCluster.StartAsync(masters: 2);
        await redis.AddReplicaAsync(master: 0);
        await EndGracePeriodsAsync(redis);
        return redis;
    })
    {
        internal static async Task EndGracePeriodsAsync(RedisCluster redis)
        {
            var tags = new SlotHighWaterMarks("lock:");
            await redis.Servers[0].ServeAtOnceAsync(
                tags.TagOf((SlotHighWaterMarks.Slots / 2) - 1));
            await redis.Servers[1].ServeAtOnceAsync(tags.TagOf(SlotHighWaterMarks.Slots - 1));
        }
    }
}
