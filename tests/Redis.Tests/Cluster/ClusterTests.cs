using LockActors.Actors;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>A Redis Cluster, whose keys are on several masters and may move among them.</summary>
public sealed class ClusterTests(ClusterFixture cluster) : IClassFixture<ClusterFixture>
{
    private const int Locks = 60;
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    [RedisFact]
    public async Task Locks_OfAllMasters_AreTakenRenewedAndReleasedTogether()
    {
        await using var rig = new RedisRig { Servers = [] };
        var service = Service(rig);

        var grants = await Task.WhenAll(
            Enumerable.Range(0, Locks).Select(number => service.TakeAsync($"all/{number}")));
        var renewed = await Task.WhenAll(
            grants.Select(grant => service.RenewAsync(grant.Key, grant.LeaseId, Minute).AsTask()));
        await Task.WhenAll(grants.Select(grant => service.ReleaseAsync(grant)));

        Assert.All(renewed, static reply => Assert.Equal(RenewOutcome.Renewed, reply.Outcome));
    }

    /// <summary>A subscription counts as active only while the client library names its server.</summary>
    [RedisFact]
    public async Task RecallChannel_OnACluster_AllowsCaching()
    {
        await using var rig = new RedisRig { Servers = [] };
        var store = rig.Store(
            options => options with { Masters = [$"{cluster.Redis.ConnectionString},{PatientRedis.Words}"] });
        await store.WarmAsync();
        var recalls = (ILeaseRecallChannel)store;

        await Poll.UntilAsync(recalls.AllowsCachingWithoutServer, "the subscription", LockRequests.Patience);
    }

    [RedisFact]
    public async Task Lock_WhoseSlotMoves_IsRenewedAllTheTimeAndPassesToItsWaiter()
    {
        await using var rig = new RedisRig { Servers = [] };
        var (holder, other) = (Service(rig), Service(rig));
        LockKey key = "moving";
        string[] keys = [$"lock:{key}", $"{{lock:{key}}}:fence", $"{{lock:{key}}}:line"];
        var (from, to) = await FromToAsync(keys[0]);
        var grant = await holder.TakeAsync(key);
        var waiting = other.AcquireAsync(key, LockRequests.New(wait: Minute)).AsTask();
        await Poll.UntilAsync(
            async () => (await other.GetAsync(key)).WaiterCount == 1, "a waiter", LockRequests.Patience);

        await cluster.Redis.BeginMoveAsync(keys[0], from, to);
        await RenewAsync(holder, grant);
        await cluster.Redis.MoveKeyAsync(keys[0], from, to);
        var halfway = RenewAsync(holder, grant);
        await cluster.Redis.MoveKeyAsync(keys[1], from, to);
        await cluster.Redis.MoveKeyAsync(keys[2], from, to);
        await halfway;
        await RenewAsync(holder, grant);
        await cluster.Redis.EndMoveAsync(keys[0], from, to);
        await RenewAsync(holder, grant);

        await holder.ReleaseAsync(grant);
        Assert.True((await waiting.Soon()).Grant!.Token > grant.Token);
    }

    /// <summary>Neither master has its keys, so each sends to the other one or asks to come later.</summary>
    [RedisFact]
    public async Task Lock_ThatIsNewInASlotThatMoves_IsTakenWhenTheSlotHasMoved()
    {
        await using var rig = new RedisRig { Servers = [] };
        var service = Service(rig);
        const string Name = "lock:late";
        var (from, to) = await FromToAsync(Name);
        await cluster.Redis.BeginMoveAsync(Name, from, to);

        var taking = service.TakeAsync("late");
        await cluster.Redis.EndMoveAsync(Name, from, to);

        await service.ReleaseAsync(await taking);
    }

    [RedisFact]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Lock_WhoseMasterIsKilled_IsKeptByTheReplica()
    {
        await using var rig = new RedisRig { Servers = [] };
        await using var redis = await RedisCluster.StartAsync(masters: 2);
        var service = Service(rig, redis);
        var master = await redis.OwnerOfAsync("lock:killed");
        var replica = await redis.AddReplicaAsync(master);
        var grant = await service.TakeAsync("killed");
        await Poll.UntilAsync(
            async () => await KeysAsync(replica) == await KeysAsync(master), "the lease", LockRequests.Patience);

        await redis.FailOverAsync(master, replica);

        var reply = new RenewReply(RenewOutcome.Unavailable);
        await Poll.UntilAsync(
            async () => (reply = await service.RenewAsync(grant.Key, grant.LeaseId, Minute)).Outcome
                != RenewOutcome.Unavailable,
            () => $"a renewal: {reply.Cause}",
            LockRequests.Patience);
        Assert.Equal(RenewOutcome.Renewed, reply.Outcome);

        Task<string> KeysAsync(int server) => redis.Servers[server].AskAsync("DBSIZE");
    }

    [RedisFact]
    public async Task User_WithTheDocumentedRules_TakesLocksOfAllMasters()
    {
        await using var rig = new RedisRig { Servers = [] };
        await Task.WhenAll(cluster.Redis.Servers.Select(
            static server => AccessRuleTests.AllowAsync(server, "+cluster|nodes")));
        var service = Service(rig, cluster.Redis, AccessRuleTests.User);

        var grants = await Task.WhenAll(
            Enumerable.Range(0, Locks).Select(number => service.TakeAsync($"rules/{number}")));
        await Task.WhenAll(grants.Select(service.ReleaseAsync));

        foreach (var server in cluster.Redis.Servers)
        {
            Assert.Empty(await AccessRuleTests.DeniedAsync(server));
        }
    }

    /// <summary>Each would vote with the one master that has the lock.</summary>
    [RedisFact]
    public async Task Quorum_OfServersOfOneCluster_GrantsNothingAndSaysWhy()
    {
        await using var rig = new RedisRig { Servers = [] };
        var service = rig.Service(options => options with
        {
            Masters = [.. cluster.Redis.Servers.Select(static server => $"{server.EndPoint},{PatientRedis.Words}")],
        });

        var reply = await service.TryAsync("quorum");

        Assert.Equal(LockOutcome.Unavailable, reply.Outcome);
        Assert.Contains("is the same Redis as another master", reply.Cause, StringComparison.Ordinal);
    }

    private async Task<(int From, int To)> FromToAsync(string key)
    {
        var from = await cluster.Redis.OwnerOfAsync(key);
        return (from, (from + 1) % cluster.Redis.Servers.Count);
    }

    private LocalLockService Service(RedisRig rig) => Service(rig, cluster.Redis);

    private static LocalLockService Service(RedisRig rig, RedisCluster redis, string more = "") =>
        rig.Service(options => options with
        {
            Masters = [$"{redis.ConnectionString},{PatientRedis.Words},{more}"],
        });

    private static async Task RenewAsync(LocalLockService service, LockGrant grant)
    {
        var reply = await service.RenewAsync(grant.Key, grant.LeaseId, Minute);
        Assert.Equal((RenewOutcome.Renewed, null), (reply.Outcome, reply.Cause));
    }
}
