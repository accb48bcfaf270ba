using LockActors.Actors;
using LockActors.Monitoring;
using LockActors.TestKit;
using Microsoft.Extensions.Logging;
using static LockActors.Monitoring.StoreFindingLevel;

namespace LockActors.Redis.Tests;

/// <summary>The store check on real servers.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class StoreCheckTests
{
    [RedisTheory]
    [InlineData("noeviction")]
    [InlineData("allkeys-lru")]
    public async Task Check_OfARedisWithoutAMemoryLimit_OnlyInformsAndWritesNothing(string policy)
    {
        await using var rig = await RedisRig.StartAsync();
        await rig.Server.AskAsync($"CONFIG SET maxmemory-policy {policy}");
        using var log = new LogLines(LogLevel.Information);
        var before = await ChangesAsync();

        var findings = await CheckAsync(rig.Store(log: log));

        Assert.Equal(
            ["server", "eviction", "memory", "persistence", "replicas", "access", "proxy"],
            findings.Select(static one => one.Subject));
        Assert.All(findings, static one => Assert.Equal(Info, one.Level));
        Assert.Empty(log.All);
        Assert.Equal(before, await ChangesAsync());

        async Task<string> ChangesAsync() =>
            new ServerInfo(await rig.Server.AskAsync("INFO")).Field("rdb_changes_since_last_save:")!.Trim();
    }

    [RedisFact]
    public async Task Cache_WithoutAnyHealthCheck_IsLoggedAtConnectAndWhenItEvicts()
    {
        await using var rig = await RedisRig.StartAsync(options: Cache.Options);
        using var log = new LogLines(LogLevel.Warning);
        var clock = new SimClock();
        var store = rig.Store(time: clock, log: log);
        await rig.Service(store).TakeAsync("k");
        await UntilLoggedAsync(log, "maxmemory-policy volatile-lru");
        await CheckAsync(store);

        await Cache.OverflowAsync(await rig.PlainAsync());
        clock.Advance(5);

        await UntilLoggedAsync(log, "evicted_keys rose");
        await rig.Server.AskAsync("CONFIG SET maxmemory 0");
        await CheckAsync(store);
        Assert.Contains(await CheckAsync(store), static one => one is { EventId: 2026, Level: Error });
        clock.Pause(LockLimits.Default.MaxTtl);
        Assert.All(await CheckAsync(store), static one => Assert.Equal(Info, one.Level));
    }

    [RedisFact]
    public async Task IdleStore_RunsOneScriptAMinute()
    {
        await using var rig = await RedisRig.StartAsync();
        var (clock, plain) = (new SimClock(), await rig.PlainAsync());
        var store = rig.Store(time: clock);
        await CheckAsync(store);
        await plain.ExecuteAsync("CONFIG", "RESETSTAT");
        await store.LoadAsync("k");
        var before = await ScriptsAfterAsync(0);

        Assert.Equal(before, await ScriptsAfterAsync(59));
        Assert.Equal(before + 1, await ScriptsAfterAsync(1));

        async Task<int> ScriptsAfterAsync(int seconds)
        {
            clock.Advance(seconds);
            await store.LoadAsync("k");
            return (await CommandCounts.ReadAsync(plain)).Of("eval");
        }
    }

    [RedisTheory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task RequireNoEviction_RefusesEvenTheFirstLockUntilThePolicyIsChanged(int masters)
    {
        await using var rig = await RedisRig.StartAsync(masters, Cache.Options);
        var store = rig.Store(static options => options with { RequireNoEviction = true });
        var service = rig.Service(store);

        var refused = await service.TryAsync("k");

        Assert.Equal(LockOutcome.Unavailable, refused.Outcome);
        Assert.Contains("volatile-lru and RequireNoEviction", refused.Cause, StringComparison.Ordinal);
        Assert.Contains("volatile-lru", await store.CheckAsync("spare"), StringComparison.Ordinal);
        await Task.WhenAll(rig.Servers.Select(static one => one.AskAsync("CONFIG SET maxmemory-policy noeviction")));
        await service.TakeSoonAsync("k");
    }

    [RedisTheory]
    [InlineData(0, 1)]
    [InlineData(1, 2)]
    public async Task RequireNoEviction_OnAQuorum_TakesTheVoteOfEachEvictingMaster(int first, int second)
    {
        await using var rig = await RedisRig.StartAsync(3);

        Assert.Equal(LockOutcome.Granted, await TryWithCacheAsync(first));
        Assert.Equal(LockOutcome.Unavailable, await TryWithCacheAsync(second));

        async Task<LockOutcome> TryWithCacheAsync(int master)
        {
            await rig.Servers[master].AskAsync("CONFIG SET maxmemory 1gb maxmemory-policy allkeys-lru");
            var store = rig.Store(static options => options with { RequireNoEviction = true });
            await CheckAsync(store);
            return (await rig.Service(store).TryAsync($"k{master}")).Outcome;
        }
    }

    [RedisFact]
    public async Task RequireNoEviction_WhenRedisBecomesACache_StillRenewsAndReleases()
    {
        await using var rig = await RedisRig.StartAsync();
        var store = rig.Store(
            static options => options with { RequireNoEviction = true, YoungMasters = YoungMasters.Exclude });
        var service = rig.Service(store);
        var grant = await service.TakeAsync("k");
        await CheckAsync(store);

        await rig.Server.AskAsync("CONFIG SET maxmemory 1gb maxmemory-policy allkeys-lru");
        await CheckAsync(store);

        Assert.Equal(LockOutcome.Unavailable, (await service.TryAsync("other")).Outcome);
        await service.RenewSoonAsync(grant);
        await service.ReleaseAsync(grant);
    }

    [RedisFact]
    public async Task RequireNoEviction_WhenThePolicyIsHidden_GrantsAndFindsOnlyUnknowns()
    {
        await using var rig = await RedisRig.StartAsync(options: Cache.Options);
        await rig.Server.AskAsync("ACL SETUSER default -info");
        var store = rig.Store(
            static options => options with { RequireNoEviction = true, YoungMasters = YoungMasters.Exclude });

        await rig.Service(store).TakeSoonAsync("k");

        var findings = await CheckAsync(store);
        Assert.Equal(Unknown, findings.Max(static one => one.Level));
        Assert.Contains(findings, static one => one is { Subject: "eviction", Level: Unknown });
        Assert.Contains(findings, static one => one is { Subject: "failover", EventId: 2018 });
    }

    [RedisTheory]
    [InlineData("+scan", Info, "allows every command")]
    [InlineData("-mget -scan", Info, "+mget +scan")]
    [InlineData("-eval", Error, "Add +eval to")]
    [InlineData("-evalsha -pttl", Error, "Add +evalsha +pttl to")]
    [InlineData("-time", Warning, "Add +time to")]
    [InlineData("resetchannels", Warning, "&__keyspace@*__:lock:*")]
    [InlineData("resetkeys ~lock:*", Warning, "Add ~{lock:* to")]
    [InlineData("resetkeys ~lock:* ~{lock:}*", Warning, "Add ~{lock:* to")]
    [InlineData("resetkeys ~{lock:*", Warning, "Add ~lock:* to")]
    public async Task Check_OfARestrictedUser_NamesTheMissingRules(string change, StoreFindingLevel level, string text)
    {
        await using var rig = await RedisRig.StartAsync();
        await AccessRuleTests.AllowAsync(rig.Server, change);

        var findings = await CheckAsync(
            rig.Store(static options => options with { Masters = [$"{options.Masters[0]},{AccessRuleTests.User}"] }));

        var worst = findings.Where(static one => one.Subject == "access").MaxBy(static one => one.Level)!;
        Assert.Contains(text, worst.Message, StringComparison.Ordinal);
        Assert.Equal(level, worst.Level);
    }

    /// <summary>The client library ignores the refusal, and stays in database 0.</summary>
    [RedisTheory]
    [InlineData("-select", "", 0)]
    [InlineData("+select", "", 3)]
    [InlineData("+select|0", "", 0)]
    [InlineData("+select|3", "", 3)]
    [InlineData("-select", "+select", 0)]
    public async Task Check_InAnotherDatabase_WarnsIfLeasesGoElsewhere(string atFirst, string later, int database)
    {
        await using var rig = await RedisRig.StartAsync();
        await AccessRuleTests.AllowAsync(rig.Server, atFirst);
        var store = rig.Store(static options =>
            options with { Masters = [$"{options.Masters[0]},{AccessRuleTests.User},defaultDatabase=3"] });
        await rig.Service(store).TakeAsync("k");
        await AccessRuleTests.AllowAsync(rig.Server, $"{atFirst} {later}");

        // The first call may share a check that began before the change.
        await CheckAsync(store);
        var findings = await CheckAsync(store);

        Assert.True(await (await rig.ConnectAsync()).GetDatabase(database).KeyExistsAsync("lock:k"));
        Assert.Equal(
            database == 3 ? Info : Warning,
            findings.Where(static one => one.Subject == "access").Max(static one => one.Level));
    }

    [RedisFact]
    public async Task Check_OfAServerThatTellsScriptsNothing_ReadsInfoDirectly()
    {
        await using var rig = await RedisRig.StartAsync(options: Cache.Options);
        await using var relay = new ScriptLimitingRelay(
            rig.Server, ScriptLimits.Enterprise with { HidesPermissions = true });

        var findings = await CheckAsync(
            rig.Store(options => options with { Masters = [$"{relay.EndPoint},{PatientRedis.Words}"] }));

        Assert.Contains(findings, static one => one is { Subject: "eviction", Level: Warning });
        Assert.Contains(findings, static one => one is { Subject: "access", Level: Unknown });
    }

    [RedisFact]
    public async Task Check_OfAQuorum_CoversEachMasterAndTheQuorum()
    {
        await using var rig = await RedisRig.StartAsync(2);
        await rig.Servers[1].AskAsync("CONFIG SET maxmemory 1gb maxmemory-policy allkeys-lru");

        var warnings = (await CheckAsync(rig.Store())).Where(static one => one.Level > Info).ToList();

        Assert.Equal([2025, 2004], warnings.Select(static one => one.EventId));
        Assert.Contains(rig.Servers[1].EndPoint, warnings[0].Message, StringComparison.Ordinal);
    }

    [RedisFact]
    public async Task Check_OfAFrozenRedis_ReturnsThePreviousFindingsAfterTheWait()
    {
        await using var rig = await RedisRig.StartAsync();
        var clock = new SimClock();
        var store = (IHasMasterChecks)rig.Store(time: clock);
        var before = await store.CheckMastersAsync(LockRequests.Patience);
        await rig.Server.FreezeAsync();

        var checking = store.CheckMastersAsync(TimeSpan.FromSeconds(1));
        clock.Advance(1);

        Assert.Equal(before, await checking.Soon());
        await rig.Server.ThawAsync();
    }

    [RedisFact]
    public async Task Check_OfACluster_CoversEachShard()
    {
        await using var cluster = await RedisCluster.StartAsync();
        await using var rig = new RedisRig { Servers = [] };
        await cluster.Servers[2].AskAsync("CONFIG SET maxmemory 1gb maxmemory-policy allkeys-lru");

        var findings = await CheckAsync(
            rig.Store(options => options with { Masters = [$"{cluster.ConnectionString},{PatientRedis.Words}"] }));

        Assert.Equal(3, findings.Count(static one => one.Subject == "eviction"));
        var warning = Assert.Single(findings, static one => one.Level > Info);
        Assert.Contains(cluster.Servers[2].EndPoint, warning.Message, StringComparison.Ordinal);
    }

    [RedisFact]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task RequireNoEviction_WithAShardThatHasNeverAnswered_GrantsOnTheOtherOne()
    {
        // The remaining node must not notice the failure, or it would refuse every key.
        await using var cluster = await RedisCluster.StartAsync(
            2, new() { ExtraArguments = ["--cluster-node-timeout", "600000"] });
        await using var rig = new RedisRig { Servers = [] };
        Assert.Equal(0, await cluster.OwnerOfAsync("lock:a"));
        await cluster.Servers[1].KillAsync();
        var store = rig.Store(options => options with
        {
            Masters = [$"{cluster.ConnectionString},{PatientRedis.WordsIfRefused}"],
            RequireNoEviction = true,
        });

        await rig.Service(store).TakeSoonAsync("a");

        Assert.Contains(
            await CheckAsync(store),
            one => one.Level > Info && one.Message.Contains(cluster.Servers[1].EndPoint, StringComparison.Ordinal));
    }

    [SkippableFact]
    public async Task ShardingProxy_IsLoggedAtConnect()
    {
        Skip.If(Twemproxy.WhyMissing is not null, Twemproxy.WhyMissing);
        await using var rig = await RedisRig.StartAsync(3);
        await using var proxy = await Twemproxy.StartAsync(rig.Servers);
        using var log = new LogLines(LogLevel.Warning);
        var store = rig.Store(options => options with { Masters = [proxy.ConnectionString] }, log: log);

        await store.LoadAsync("k");

        await UntilLoggedAsync(log, "is a proxy");
        Assert.Equal("proxy", Assert.Single(await CheckAsync(store), static one => one.Level > Info).Subject);
    }

    internal static Task<IReadOnlyList<StoreFinding>> CheckAsync(ILeaseStore store) =>
        ((IHasMasterChecks)store).CheckMastersAsync(LockRequests.Patience).Soon();

    private static Task UntilLoggedAsync(LogLines log, string text) => Poll.UntilAsync(
        () => log.All.Any(line => line.Contains(text, StringComparison.Ordinal)), text, LockRequests.Patience);
}
