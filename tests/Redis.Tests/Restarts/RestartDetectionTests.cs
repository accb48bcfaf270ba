using LockActors.Actors;
using LockActors.TestKit;
using Microsoft.Extensions.Logging;

namespace LockActors.Redis.Tests;

/// <summary>How a store learns that one Redis has lost its data, and when the grace period begins. Each service stands
/// for a process.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class RestartDetectionTests : IAsyncLifetime
{
    private const string Lock = "lock:restart";
    private static readonly LockKey Key = "restart";
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LongGrace = TimeSpan.FromMinutes(5);

    private readonly LogLines _warnings = new(LogLevel.Warning);
    private RedisRig _rig = null!;

    public static TheoryData<string> Rules => ["+@all", "-info", "-info -time"];

    public async Task InitializeAsync() =>
        _rig = RedisServer.WhyMissing is null ? await RedisRig.StartWithForeignKeysAsync() : new() { Servers = [] };

    public Task DisposeAsync() => _rig.DisposeAsync().AsTask();

    /// <summary>As behind a readiness probe: by its uptime, the new server's grace period is over.</summary>
    [RedisFact]
    public async Task GracePeriod_OfAServerThatIsReachedLate_BeginsWhenAClientOfTheOldOneReachesIt()
    {
        await using var late = await StartOlderThanGraceAsync();
        var foreign = await ForeignKeys.SeedAsync(late);
        await using var address = RedisPath.To(_rig.Server);
        var service = Service(address.EndPoint);
        await service.ReleaseAsync(await service.TakeAsync("before"));

        address.LeadTo(late);
        await _rig.Server.KillAsync();

        await UntilGracePeriodAsync(service);
        Assert.Equal("0", await late.AskAsync($"EXISTS {Lock}"));
        await ForeignKeys.AssertUntouchedAsync(foreign);
    }

    /// <summary>The new process could not know of the old server, and found the grace period over.</summary>
    [RedisFact]
    public async Task GracePeriod_ThatAClientOfTheOldServerBegins_StopsANewProcessAtItsNextGrant()
    {
        await using var late = await StartOlderThanGraceAsync();
        var foreign = await ForeignKeys.SeedAsync(late);
        await using var address = RedisPath.To(_rig.Server);
        var grant = await Service(address.EndPoint).TakeAsync("held");
        var fresh = Service(late.EndPoint, new SimClock());
        await fresh.ReleaseAsync(await fresh.TakeAsync("early"));

        address.LeadTo(late);
        await _rig.Server.KillAsync();
        await UntilRestoredAsync(late, grant);

        Assert.Contains("(GracePeriod)", (await fresh.TryAsync(Key)).Cause, StringComparison.Ordinal);
        await ForeignKeys.AssertUntouchedAsync(foreign);
    }

    [RedisTheory]
    [MemberData(nameof(Rules))]
    public async Task Restart_WhateverTheServerReportsOfItself_RestoresLeasesInAGracePeriod(string rules)
    {
        await _rig.Server.AskAsync($"ACL SETUSER default {rules}");
        await using var next = await RedisServer.StartAsync(new() { MayHaveForgotten = true });
        var foreign = await ForeignKeys.SeedAsync(next);
        await next.AskAsync($"ACL SETUSER default {rules}");
        await using var address = RedisPath.To(_rig.Server);
        await _rig.Server.AskAsync(rules == "+@all" ? "PING" : "DEL {lock:}:server");
        var (holder, other) = (Service(address.EndPoint), Service(address.EndPoint));
        var grant = await holder.TakeAsync("held");
        await other.ReleaseAsync(await other.TakeAsync("before"));

        address.LeadTo(next);
        await _rig.Server.KillAsync();

        await UntilRestoredAsync(next, grant);
        await UntilGracePeriodAsync(other);
        Assert.Equal("0", await next.AskAsync($"EXISTS {Lock}"));
        await ForeignKeys.AssertUntouchedAsync(foreign);
    }

    /// <summary>A proxy keeps its clients' connections open while the server behind it restarts.</summary>
    [RedisFact]
    public async Task DataLoss_OnAConnectionThatStaysOpen_StopsTheNextGrant()
    {
        var service = Service(time: new SimClock());
        await service.ReleaseAsync(await service.TakeAsync("before"));

        await _rig.FlushAsync();

        Assert.Contains("(GracePeriod)", (await service.TryAsync(Key)).Cause, StringComparison.Ordinal);
    }

    [RedisFact]
    public async Task DataLoss_OnAConnectionThatStaysOpen_IsNoticedByAHolderThatSendsNothing()
    {
        var grant = await Service().TakeAsync("held", 2 * LockRequests.Patience);

        await _rig.FlushAsync();

        await UntilRestoredAsync(_rig.Server, grant);
    }

    [RedisFact]
    public async Task LostConnection_ToTheSameServer_BeginsNoGracePeriod()
    {
        var service = Service();
        await service.ReleaseAsync(await service.TakeAsync("before"));

        await _rig.Server.AskAsync("CLIENT KILL TYPE normal");

        await service.TakeSoonAsync(Key);
        Assert.DoesNotContain(_warnings.All, static line => line.Contains("restarted", StringComparison.Ordinal));
    }

    [RedisTheory]
    [InlineData("-info", "A failover is not detected")]
    [InlineData("resetkeys ~lock:* ~{lock:restart}* ~other:*", "Neither a restart nor a failover is detected")]
    public async Task Server_WhoseChangesCannotBeDetected_GrantsWithOneWarning(string rules, string warning)
    {
        await _rig.Server.AskAsync($"ACL SETUSER default {rules}");
        var service = Service();

        await service.ReleaseAsync(await service.TakeAsync(Key));
        await service.TakeAsync(Key);

        Assert.Contains(warning, Assert.Single(_warnings.All), StringComparison.Ordinal);
    }

    /// <summary>As behind a proxy that spreads keys over several shards, where a lock's script runs on another shard
    /// than the marker is on.</summary>
    [RedisFact]
    public async Task Marker_ThatALocksScriptCannotRead_StopsNoGrant()
    {
        await using var relay = new MarkerHidingRelay(_rig.Server);
        var service = Service(relay.EndPoint);

        await service.ReleaseAsync(await service.TakeAsync(Key));
        await service.ReleaseAsync(await service.TakeAsync(Key));

        Assert.Equal(1, relay.Hidden);
    }

    /// <summary>A server without data that has run for longer than any grace period.</summary>
    private static async Task<RedisServer> StartOlderThanGraceAsync()
    {
        Skip.If(RedisServer.WhyNoOwnClock is not null, RedisServer.WhyNoOwnClock);
        var server = await RedisServer.StartAsync(new() { MayHaveForgotten = true, HasOwnClock = true });
        await server.StepClockAsync((int)(2 * LongGrace / Second));
        await Poll.UntilAsync(
            async () => (await server.AskAsync("INFO server")).Split("uptime_in_seconds:")[1].IndexOf('\r') > 2,
            "the uptime to follow the clock",
            LockRequests.Patience);
        return server;
    }

    private static Task UntilRestoredAsync(RedisServer server, LockGrant grant) => Poll.UntilAsync(
        async () => await server.AskAsync($"EXISTS lock:{grant.Key}") == "1", "the lease", LockRequests.Patience / 2);

    private static Task UntilGracePeriodAsync(LocalLockService service) => Poll.UntilAsync(
        async () =>
        {
            var reply = await service.TryAsync(Key);
            Assert.Equal(LockOutcome.Unavailable, reply.Outcome);
            return reply.Cause?.Contains("(GracePeriod)", StringComparison.Ordinal) == true;
        },
        "the grace period",
        LockRequests.Patience);

    /// <param name="address">Where it connects. Default: to the first server.</param>
    /// <param name="time">The store's clock. One that is paused never polls.</param>
    private LocalLockService Service(string? address = null, TimeProvider? time = null) => _rig.Service(_rig.Store(
        options => options with
        {
            Masters = address is null ? options.Masters : [$"{address},{PatientRedis.Words}"],
            YoungMasters = YoungMasters.Exclude,
            GracePeriod = LongGrace,
        },
        time: time,
        log: _warnings));
}
