using LockActors.Actors;
using LockActors.TestKit;
using StackExchange.Redis;

namespace LockActors.Redis.Tests;

/// <summary>Grace periods follow the slots that move between shards. Each service stands for a process.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class ClusterReshardingTests(ClusterFailoverTests.TwoShards replicated)
    : IClassFixture<ClusterFailoverTests.TwoShards>
{
    private const int HighestOfFirst = (SlotHighWaterMarks.Slots / 2) - 1;
    private static readonly SlotHighWaterMarks Tags = new("lock:");
    private static readonly string FirstMarker = MarkerIn(HighestOfFirst);
    private static readonly string SecondMarker = MarkerIn(SlotHighWaterMarks.Slots - 1);

    [RedisFact]
    public async Task Failover_AfterTheSlotOfTheMarkerMoved_RestoresTheLeasesOfTheShard()
    {
        await using var rig = new RedisRig { Servers = [] };
        var redis = replicated.Redis;
        var key = await KeyOfAsync(redis, shard: 0);
        await Service(rig, redis).TakeSoonAsync(key, 2 * LockRequests.Patience);
        await redis.Servers[0].AskAsync($"DEL lock:{key} {{lock:{key}}}:fence");
        await Poll.UntilAsync(
            async () => await redis.Servers[2].AskAsync("DBSIZE") == await redis.Servers[0].AskAsync("DBSIZE"),
            "the replica",
            LockRequests.Patience);

        // Only the promoted replica may get the lease back.
        await redis.Servers[2].AskAsync("CONFIG SET masterauth wrong");
        await redis.Servers[0].AskAsync("CLIENT KILL TYPE replica");
        await redis.MoveSlotAsync(FirstMarker, from: 0, to: 1);
        await Poll.UntilAsync(
            async () => (await redis.Servers[2].AskAsync("CLUSTER NODES"))
                .Contains($" 0-{HighestOfFirst - 1}\n", StringComparison.Ordinal),
            "the replica to learn of the move",
            LockRequests.Patience);
        await redis.FailOverAsync(master: 0, replica: 2);

        await Poll.UntilAsync(
            async () => await redis.Servers[2].AskAsync($"KEYS lock:{key}") == "1",
            "the lease",
            LockRequests.Patience / 2);
    }

    [RedisTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Acquire_AfterItsSlotMovedToAShardInItsGracePeriod_IsRefused(bool sharesConnection)
    {
        await using var rig = new RedisRig { Servers = [] };
        await using var redis = await StartAsync();
        var key = await KeyOfAsync(redis, shard: 0);
        await redis.Servers[1].AskAsync($"DEL {SecondMarker}");
        await using var connection = await ConnectionMultiplexer.ConnectAsync(
            $"{redis.ConnectionString},{PatientRedis.Words}");
        var service = Service(rig, redis, sharesConnection ? connection : null);
        await service.ReleaseAsync(await service.TakeSoonAsync(key));

        // Otherwise the missing script would give the other server away.
        await Poll.UntilAsync(
            async () => await redis.KeysAsync(1, SecondMarker) is [_], "the second shard", LockRequests.Patience);
        await redis.MoveSlotAsync($"lock:{key}", from: 0, to: 1);
        var reply = await service.TryAsync(key);

        Assert.Equal(LockOutcome.Unavailable, reply.Outcome);
        Assert.Contains("(GracePeriod)", reply.Cause, StringComparison.Ordinal);
    }

    [RedisFact]
    public async Task Acquire_AfterTheSlotOfAMarkerMoved_MeetsNoGracePeriodOnEitherShard()
    {
        await using var rig = new RedisRig { Servers = [] };
        await using var redis = await StartAsync();
        var (first, second) = (await KeyOfAsync(redis, shard: 0), await KeyOfAsync(redis, shard: 1));
        var service = Service(rig, redis);
        await service.ReleaseAsync(await service.TakeSoonAsync(first));

        await redis.MoveSlotAsync(FirstMarker, from: 0, to: 1);

        // The marker is compared in a script at the latest, and only a marker of the shard itself can be.
        await service.ReleaseAsync(await service.TakeSoonAsync(first));
        await service.ReleaseAsync(await service.TakeSoonAsync(second));
        await redis.Servers[0].AskAsync("FLUSHALL");
        Assert.Contains("(GracePeriod)", (await service.TryAsync(first)).Cause, StringComparison.Ordinal);
    }

    [RedisFact]
    public async Task Acquire_WhileTheSlotOfTheMarkerIsHalfMoved_IsGranted()
    {
        await using var rig = new RedisRig { Servers = [] };
        await using var redis = await StartAsync();
        await redis.BeginMoveAsync(FirstMarker, from: 0, to: 1);
        await redis.MoveKeyAsync(FirstMarker, from: 0, to: 1);

        var reply = await Service(rig, redis).TryAsync(await KeyOfAsync(redis, shard: 0));

        Assert.Equal((LockOutcome.Granted, null), (reply.Outcome, reply.Cause));
    }

    private static string MarkerIn(int slot) => RedisKeys.Serving(Tags.TagOf(slot))[0].ToString();

    /// <summary>Two masters that have served for long, by their first markers and by the next one of the first.
    /// </summary>
    private static async Task<RedisCluster> StartAsync()
    {
        var redis = await RedisCluster.StartAsync(masters: 2);
        await redis.Servers[0].ServeAtOnceAsync(Tags.TagOf(HighestOfFirst));
        await redis.Servers[0].ServeAtOnceAsync(Tags.TagOf(HighestOfFirst - 1));
        await redis.Servers[1].ServeAtOnceAsync(Tags.TagOf(SlotHighWaterMarks.Slots - 1));
        return redis;
    }

    private static async Task<LockKey> KeyOfAsync(RedisCluster redis, int shard)
    {
        for (var number = 0; ; number++)
        {
            if (await redis.OwnerOfAsync($"lock:key/{number}") == shard)
            {
                return $"key/{number}";
            }
        }
    }

    private static LocalLockService Service(RedisRig rig, RedisCluster redis, IConnectionMultiplexer? shared = null) =>
        rig.Service(options => options with
        {
            Masters = shared is null ? [$"{redis.ConnectionString},{PatientRedis.Words}"] : [],
            Connections = shared is null ? [] : [() => shared],
            YoungMasters = YoungMasters.Exclude,
            GracePeriod = TimeSpan.FromMinutes(5),
        });
}
