using LockActors.Actors;
using LockActors.TestKit;
using Microsoft.Extensions.Logging;

namespace LockActors.Redis.Tests;

/// <summary>Restart detection and warnings on Valkey and Garnet. Each service stands for a process.</summary>
[Trait(TestLength.Name, TestLength.Long)]
public sealed class ValkeyAndGarnetTests
{
    private const string OfGarnet = "--lua-transaction-mode";

    private readonly LogLines _warnings = new(LogLevel.Warning);

    [SkippableTheory]
    [InlineData(RedisProduct.Valkey, 0)]
    [InlineData(RedisProduct.Garnet, 1)]
    public async Task Acquire_OnANewServerWithTheDefaultGracePeriod_IsGrantedWithoutFalseWarnings(
        RedisProduct product, int warnings)
    {
        await using var rig = await RedisRig.StartAsync(options: Installed(product) with { MayHaveForgotten = true });
        var service = Service(rig, rig.Server.EndPoint, new RedisLeaseOptions().GracePeriod);

        await service.ReleaseAsync(await service.TakeSoonAsync("first"));
        await service.RenewSoonAsync(await service.TakeAsync("second"));

        Assert.All(_warnings.All, static line => Assert.Contains(OfGarnet, line, StringComparison.Ordinal));
        Assert.Equal(warnings, _warnings.All.Count);
    }

    [SkippableTheory]
    [InlineData(RedisProduct.Valkey)]
    [InlineData(RedisProduct.Garnet)]
    public async Task Restart_WithoutData_RestoresLeasesInAGracePeriod(RedisProduct product)
    {
        await using var rig = await RedisRig.StartAsync(options: Installed(product));
        var holder = Service(rig, rig.Server.EndPoint);
        var grant = await holder.TakeAsync("held", 3 * LockRequests.Patience);

        await rig.Server.RestartAsync(keepData: false);

        await UntilRestoredAsync(rig.Server, $"EXISTS lock:{grant.Key}");
        await UntilGracePeriodAsync(holder, "free");
        await UntilGracePeriodAsync(Service(rig, rig.Server.EndPoint), "free");
        await holder.RenewSoonAsync(grant);
    }

    /// <summary>The store's clock is paused, so it never polls. Only the script that writes the lease can notice
    /// the loss, and in a cluster it must read the marker in another hash slot for that.</summary>
    [SkippableTheory]
    [InlineData(RedisProduct.Valkey, false)]
    [InlineData(RedisProduct.Valkey, true)]
    [InlineData(RedisProduct.Garnet, false)]
    public async Task Acquire_AfterAllDataWasFlushed_FindsTheMarkerMissing(RedisProduct product, bool isCluster)
    {
        await using var cluster = isCluster ? await StartClusterAsync(product, shards: 1) : null;
        await using var rig = await RedisRig.StartAsync(isCluster ? 0 : 1, Installed(product));
        var server = cluster?.Servers[0] ?? rig.Server;
        var service = Service(rig, server.EndPoint, time: new SimClock());
        await service.ReleaseAsync(await service.TakeAsync("before"));

        await server.AskAsync("FLUSHALL");

        Assert.Contains("(GracePeriod)", (await service.TryAsync("after")).Cause, StringComparison.Ordinal);
    }

    [SkippableFact]
    public async Task Restart_OfOneValkeyShardWithoutData_BeginsAGracePeriodOfThatShardAlone()
    {
        await using var cluster = await StartClusterAsync(RedisProduct.Valkey, shards: 2);
        await using var rig = new RedisRig { Servers = [] };
        var service = Service(rig, cluster.ConnectionString);
        var keys = new List<LockKey>[] { [], [] };
        for (var number = 0; keys.Any(static some => some.Count < 2); number++)
        {
            keys[await cluster.OwnerOfAsync($"lock:key/{number}")].Add($"key/{number}");
        }

        var grant = await service.TakeSoonAsync(keys[0][0], 3 * LockRequests.Patience);
        await service.TakeAsync(keys[1][0]);
        Assert.Empty(_warnings.All);

        // The folder has only the configuration of the cluster, which the server needs to join it again.
        await cluster.Servers[0].AskAsync("CLUSTER SAVECONFIG");
        await cluster.Servers[0].RestartWithItsFolderAsync();

        // A shard refuses commands with keys until it has joined its cluster, so this asks by a pattern.
        await UntilRestoredAsync(cluster.Servers[0], $"KEYS lock:{grant.Key}");
        await UntilGracePeriodAsync(service, keys[0][1]);
        await service.TakeSoonAsync(keys[1][1]);
    }

    [SkippableTheory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Connect_ToGarnetWithoutAGracePeriod_WarnsOnceOfEachMaster(int masters)
    {
        await using var rig = await RedisRig.StartAsync(masters, Installed(RedisProduct.Garnet));
        var service = rig.Service(rig.Store(log: _warnings));
        await rig.UntilAllVotedAsync(service, await service.TakeSoonAsync("before"));

        await rig.Server.RestartAsync(keepData: false);
        await rig.UntilAllVotedAsync(service, await service.TakeSoonAsync("after"));

        Assert.All(rig.Servers, server => Assert.Single(_warnings.All, line =>
            line.Contains(OfGarnet, StringComparison.Ordinal)
            && line.Contains(server.EndPoint, StringComparison.Ordinal)));
    }

    [SkippableFact]
    public async Task Connect_ToAGarnetThatStartsLater_Warns()
    {
        await using var rig = await RedisRig.StartAsync(options: Installed(RedisProduct.Garnet));
        await rig.Server.KillAsync();
        var service = rig.Service(rig.Store(log: _warnings));
        Assert.Equal(LockOutcome.Unavailable, (await service.TryAsync("early")).Outcome);

        await rig.Server.RestartAsync(keepData: false);

        await Poll.UntilAsync(
            () => _warnings.All.Any(static line => line.Contains(OfGarnet, StringComparison.Ordinal)),
            "the warning",
            LockRequests.Patience);
    }

    private static RedisServerOptions Installed(RedisProduct product)
    {
        Skip.If(RedisServer.WhyNo(product) is not null, RedisServer.WhyNo(product));
        return new() { Product = product };
    }

    private static async Task<RedisCluster> StartClusterAsync(RedisProduct product, int shards)
    {
        var cluster = await RedisCluster.StartAsync(
            shards, Installed(product) with { ExtraArguments = ["--cluster-announce-ip", "127.0.0.1"] });
        var tags = new SlotHighWaterMarks("lock:");
        for (var shard = 0; shard < shards; shard++)
        {
            await cluster.Servers[shard].ServeAtOnceAsync(
                tags.TagOf((SlotHighWaterMarks.Slots * (shard + 1) / shards) - 1));
        }

        return cluster;
    }

    private static Task UntilRestoredAsync(RedisServer server, string countCommand) => Poll.UntilAsync(
        async () => await server.AskAsync(countCommand) == "1", "the lease", LockRequests.Patience);

    private static Task UntilGracePeriodAsync(LocalLockService service, LockKey key) => Poll.UntilAsync(
        async () =>
        {
            var reply = await service.TryAsync(key);
            Assert.Equal(LockOutcome.Unavailable, reply.Outcome);
            return reply.Cause?.Contains("(GracePeriod)", StringComparison.Ordinal) == true;
        },
        "the grace period",
        LockRequests.Patience);

    private LocalLockService Service(
        RedisRig rig, string address, TimeSpan? grace = null, TimeProvider? time = null) => rig.Service(rig.Store(
        options => options with
        {
            Masters = [$"{address},{PatientRedis.Words}"],
            YoungMasters = YoungMasters.Exclude,
            GracePeriod = grace ?? TimeSpan.FromMinutes(5),
        },
        time: time,
        log: _warnings));
}
