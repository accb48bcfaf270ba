using LockActors.Actors;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>A master with a replica, which Sentinel makes the master when the first one dies.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class SentinelTests(SentinelFixture sentinel) : IClassFixture<SentinelFixture>
{
    private static readonly LockKey Key = "watched";
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    /// <summary>The old master comes back at once, and says that it is the master until Sentinel has made it a
    /// replica. It knows none of the locks.</summary>
    [RedisFact]
    public async Task Lock_OverAFailover_IsHeldAndPassesToItsWaiter()
    {
        await using var rig = new RedisRig { Servers = [] };
        var redis = sentinel.Redis;
        await redis.UntilReplicatedAsync();
        var (holder, other) = (Service(rig, redis), Service(rig, redis));
        var grant = await holder.TakeAsync(Key);
        var waiting = other.AcquireAsync(Key, LockRequests.New(wait: Minute)).AsTask();
        await Poll.UntilAsync(
            async () => (await other.GetAsync(Key)).WaiterCount == 1, "a waiter", LockRequests.Patience);

        var master = await redis.MasterAsync();
        await redis.FailOverAsync();
        await holder.RenewSoonAsync(grant);
        await master.RestartAsync(keepData: false);
        var late = await Service(rig, redis).TryAsync(Key);
        var renewed = await holder.RenewAsync(Key, grant.LeaseId, Minute);
        await holder.ReleaseAsync(grant);

        Assert.Equal((LockOutcome.Busy, null), (late.Outcome, late.Cause));
        Assert.Equal(RenewOutcome.Renewed, renewed.Outcome);
        var next = await waiting.Soon();
        Assert.Equal((LockOutcome.Granted, null), (next.Outcome, next.Cause));
        Assert.True(next.Grant!.Token > grant.Token);
    }

    [RedisFact]
    public async Task Lock_OverFailoversThereAndBack_IsHeldAllTheTime()
    {
        await using var rig = new RedisRig { Servers = [] };
        var redis = sentinel.Redis;
        await redis.UntilReplicatedAsync();
        var service = Service(rig, redis);
        var master = await redis.MasterAsync();
        var grant = await service.TakeAsync("there and back");

        await redis.FailOverAsync();
        await service.RenewSoonAsync(grant);
        await redis.UntilReplicatedAsync(async () =>
            Assert.Equal(RenewOutcome.Renewed, (await service.RenewAsync(grant.Key, grant.LeaseId, Minute)).Outcome));
        await redis.FailOverAsync();
        await service.RenewSoonAsync(grant);

        Assert.Equal(master, await redis.MasterAsync());
        await service.ReleaseAsync(grant);
    }

    /// <summary>The Sentinel has a user of its own, which may ask for the master and hear of another one.</summary>
    [RedisFact]
    public async Task User_WithTheDocumentedRules_TakesWhatTheReplicaHas()
    {
        await using var rig = new RedisRig { Servers = [] };
        var redis = sentinel.Redis;
        await redis.UntilReplicatedAsync();
        await AccessRuleTests.AllowAsync(redis.First, "+wait +select");
        await AccessRuleTests.AllowAsync(redis.Second, "+wait +select");
        await redis.Sentinel.AskAsync(
            $"ACL SET{AccessRuleTests.DocumentedOfSentinel.Replace("PASSWORD", "ask", StringComparison.Ordinal)}");
        var service = Service(
            rig,
            redis,
            $"{AccessRuleTests.User},sentinelUser=asks,sentinelPassword=ask,defaultDatabase=1",
            replicas: 1);

        var grant = await service.TakeSoonAsync("rules");
        await service.ReleaseAsync(grant);

        Assert.Empty(await AccessRuleTests.DeniedAsync(await redis.MasterAsync()));
    }

    /// <summary>An attempt at a connection that falls into a failover may last until its time limit. That is the usual
    /// one here: while a client waits for a connection, it cannot take its turn.</summary>
    private static LocalLockService Service(
        RedisRig rig, RedisSentinel redis, string more = "", int replicas = 0) =>
        rig.Service(options => options with
        {
            Masters = [$"{redis.ConnectionString},{PatientRedis.Words},connectTimeout=5000,{more}"],
            Replicas = replicas,
        });
}
