using System.Net;
using LockActors.TestKit;
using Microsoft.Extensions.Logging;
using StackExchange.Redis;
using static LockActors.Monitoring.StoreFindingLevel;
using static LockActors.Redis.Tests.StoreCheckTests;

namespace LockActors.Redis.Tests;

/// <summary>Locks and the store check behind proxies that have the limits of managed services.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class ManagedRedisTests : IAsyncLifetime
{
    private readonly RedisRig _rig = new() { Servers = [] };
    private readonly LogLines _warnings = new(LogLevel.Warning);
    private readonly Stack<IAsyncDisposable> _started = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _rig.DisposeAsync();
        foreach (var started in _started)
        {
            await started.DisposeAsync();
        }
    }

    [RedisFact]
    public async Task RequireNoEviction_OnAClusterWithoutInfoInScripts_RefusesIfAnyShardEvicts()
    {
        var (cluster, address) = await StartClusterAsync(2, ScriptLimits.Enterprise);
        foreach (var shard in cluster.Servers)
        {
            await shard.AskAsync("CONFIG SET maxmemory 1gb maxmemory-policy volatile-lru");
            var service = _rig.Service(options => options with { Masters = [address], RequireNoEviction = true });

            var refused = await service.TryAsync("k");

            Assert.Contains("volatile-lru and RequireNoEviction", refused.Cause, StringComparison.Ordinal);
            await shard.AskAsync("CONFIG SET maxmemory-policy noeviction");
            await service.ReleaseAsync(await service.TakeSoonAsync("k"));
        }
    }

    [RedisTheory]
    [InlineData(false, "+info", "allowAdmin")]
    [InlineData(true, "-info", "this user may not run INFO")]
    public async Task RequireNoEviction_ThatCannotReadThePolicy_GrantsAndWarnsOnce(bool admin, string rule, string why)
    {
        var server = Own(await RedisServer.StartAsync(Cache.Options));
        await server.AskAsync($"ACL SETUSER default {rule}");
        var address = Limit(server, ScriptLimits.Enterprise);
        var connection = Own(await ConnectionMultiplexer.ConnectAsync($"{address},allowAdmin={admin}"));
        var store = _rig.Store(
            options => options with { Masters = [], Connections = [() => connection], RequireNoEviction = true },
            log: _warnings);

        await _rig.Service(store).TakeAsync("k");

        Assert.Contains(await CheckAsync(store), static one => one is { EventId: 2080, Level: Unknown });
        Assert.Contains(why, Assert.Single(_warnings.All), StringComparison.Ordinal);
    }

    [RedisTheory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public async Task DataLoss_WhereScriptsStayInTheirSlot_StopsTheNextGrant(LockMode mode)
    {
        var (cluster, address) = await StartClusterAsync(1, ScriptLimits.Serverless);
        await cluster.Servers[0].ServeAtOnceAsync(new SlotHighWaterMarks("lock:").TagOf(SlotHighWaterMarks.Slots - 1));

        // With a paused clock, the store never polls.
        var store = _rig.Store(
            _ => new() { Masters = [address], GracePeriod = TimeSpan.FromMinutes(5) },
            time: new SimClock());
        var findings = await CheckAsync(store);
        await _rig.Service(store).TakeAsync("k");

        await cluster.Servers[0].AskAsync("FLUSHALL");
        var rival = await _rig.Service(store).AcquireAsync("k", LockRequests.In(mode) with { Wait = TimeSpan.Zero });

        Assert.Contains("(GracePeriod)", rival.Cause, StringComparison.Ordinal);
        Assert.Equal(2081, Assert.Single(findings, static one => one.Level > Info).EventId);
    }

    [RedisTheory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task Check_WhereTheScriptsOfOneShardStayInTheirSlot_DoesNotRelyOnTheMarker(int limited)
    {
        var (_, address) = await StartClusterAsync(2, shard => shard == limited ? ScriptLimits.Serverless : new());
        var store = _rig.Store(options => options with { Masters = [address], YoungMasters = YoungMasters.Exclude });

        var findings = await CheckAsync(store);

        Assert.Equal(2081, Assert.Single(findings, static one => one.Level > Info).EventId);
        Assert.True(((RedisLeaseStore)store).Master.Check.HidesMarker);
    }

    [RedisFact]
    public async Task Check_OfAClusterWithoutLimits_FindsThatScriptsReadTheMarker()
    {
        var (_, address) = await StartClusterAsync(2, new ScriptLimits());

        var findings = await CheckAsync(
            _rig.Store(options => options with { Masters = [address], YoungMasters = YoungMasters.Exclude }));

        Assert.DoesNotContain(findings, static one => one.Level > Info);
    }

    [RedisTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Check_OfAQuorumMasterWhoseUptimeCannotBeRead_SaysThatItNeverVotes(bool isServerless)
    {
        var servers = Own(await RedisRig.StartAsync(3)).Servers;
        await Task.WhenAll(servers.Select(QuorumMarker.AdmitAsync));
        var limits = isServerless ? ScriptLimits.Serverless : ScriptLimits.Enterprise;
        string[] masters = [Limit(servers[0], new()), Limit(servers[1], new()), Limit(servers[2], limits)];

        var findings = await CheckAsync(
            _rig.Store(options => options with { Masters = masters, YoungMasters = YoungMasters.Exclude }));

        var error = Assert.Single(findings, static one => one.Level == Error);
        Assert.Contains("never votes", error.Message, StringComparison.Ordinal);
    }

    [RedisFact]
    public async Task Check_OfCommandsThatAreDisabledOrForbiddenInScripts_DoesNotPassThem()
    {
        var server = Own(await RedisServer.StartAsync(new() { ExtraArguments = ["--rename-command", "SCAN", "X"] }));
        var address = Limit(server, new() { Forbidden = ["TIME"] });

        var findings = await CheckAsync(_rig.Store(options => options with { Masters = [address] }));

        Assert.Collection(
            findings.Where(static one => one.Subject == "access").OrderBy(static one => one.Level),
            static one => Assert.Matches("^Unknown .* SCAN\\.", $"{one.Level} {one.Message}"),
            static one => Assert.Matches("^Warning .* TIME,", $"{one.Level} {one.Message}"));
    }

    /// <summary>Without <c>CONFIG</c>, the client library does not know how many databases there are.</summary>
    [RedisFact]
    public async Task Check_InADatabaseThatTheServerLacks_Warns()
    {
        var server = Own(await RedisServer.StartAsync(new() { ExtraArguments = ["--databases", "1"] }));
        await server.AskAsync("ACL SETUSER default -config");
        var address = $"{Limit(server, ScriptLimits.Enterprise)},defaultDatabase=3";

        var findings = await CheckAsync(_rig.Store(options => options with { Masters = [address] }));

        Assert.Contains(findings, static one => one is { EventId: 2082, Level: Warning });
    }

    private T Own<T>(T started)
        where T : IAsyncDisposable
    {
        _started.Push(started);
        return started;
    }

    /// <returns>The connection string of a new proxy.</returns>
    private string Limit(RedisServer server, ScriptLimits limits) =>
        $"{Own(new ScriptLimitingRelay(server, limits)).EndPoint},{PatientRedis.Words}";

    private Task<(RedisCluster Cluster, string Address)> StartClusterAsync(int shards, ScriptLimits limits) =>
        StartClusterAsync(shards, _ => limits);

    /// <summary>Starts a cluster whose nodes announce the addresses of their proxies.</summary>
    private async Task<(RedisCluster Cluster, string Address)> StartClusterAsync(
        int shards, Func<int, ScriptLimits> limitsOf)
    {
        var cluster = Own(await RedisCluster.StartAsync(shards));
        var proxies = cluster.Servers
            .Select((server, shard) => Own(new ScriptLimitingRelay(server, limitsOf(shard))).EndPoint).ToList();
        foreach (var (server, proxy) in cluster.Servers.Zip(proxies.Select(IPEndPoint.Parse)))
        {
            await server.AskAsync($"CONFIG SET cluster-announce-ip {proxy.Address} cluster-announce-port {proxy.Port}");
        }

        foreach (var server in cluster.Servers)
        {
            await Poll.UntilAsync(
                async () => proxies.TrueForAll((await server.AskAsync("CLUSTER NODES")).Contains),
                "the addresses of the proxies",
                LockRequests.Patience);
        }

        return (cluster, $"{proxies[0]},{PatientRedis.Words}");
    }
}
