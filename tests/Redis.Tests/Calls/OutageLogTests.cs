using System.Collections.Concurrent;
using System.Net.Sockets;
using LockActors.Actors;
using LockActors.TestKit;
using Microsoft.Extensions.Logging;
using StackExchange.Redis;

namespace LockActors.Redis.Tests;

/// <summary>What is logged when Redis is unreachable, returns, or has been replaced.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class OutageLogTests
{
    private static readonly LockKey Key = "outage";

    [RedisFact]
    public async Task Redis_ThatIsFrozen_IsLoggedOnceAndWhenItIsBack()
    {
        await using var server = await RedisServer.StartAsync();
        using var log = new LogLines(LogLevel.Information);
        await using var store = Store(server, log);
        await UntilKnownAsync(store);
        log.All.Clear();

        await server.FreezeAsync();
        for (var i = 0; i < 5; i++)
        {
            Assert.False((await store.LoadAsync(Key)).IsKnown);
        }

        Assert.Single(log.All, static line => line.Contains("did not run", StringComparison.Ordinal));
        await server.ThawAsync();
        await UntilKnownAsync(store);
        Assert.Contains("accepts commands again", log.All.Last(), StringComparison.Ordinal);
    }

    [RedisFact]
    public async Task Redis_ThatIsBlockedUntilItsConnectionIsReplaced_IsLoggedAFewTimes()
    {
        await using var rig = await RedisRig.StartAsync();
        using var log = new LogLines(LogLevel.Warning);
        var store = rig.Store(
            options => options with { Masters = [$"{rig.Server.EndPoint},asyncTimeout=240"] }, log: log);
        await UntilKnownAsync(store);
        await rig.Server.FreezeAsync();
        log.All.Clear();
        await Poll.UntilAsync(
            async () => !(await store.LoadAsync(Key)).IsKnown
                && log.All.Any(static line => line.StartsWith("There is no connection", StringComparison.Ordinal)),
            "the connection to be given up",
            LockRequests.Patience);

        for (var round = 0; round < 5; round++)
        {
            await Task.WhenAll(Enumerable.Range(0, 100).Select(at => store.LoadAsync($"k{at}").AsTask()));
        }

        Assert.InRange(log.All.Count, 1, 4);
        await rig.Server.ThawAsync();
    }

    [Fact]
    public void Causes_ThatAlternateOrKeepChanging_AreLimited()
    {
        var logged = new LoggedCauses();

        Assert.Equal("abcd", string.Concat("ababcdef".Where(cause => logged.TryAdd($"{cause}", TimeSpan.Zero))));
        Assert.Equal("e", string.Concat("aef".Where(cause => logged.TryAdd($"{cause}", TimeSpan.FromMinutes(1)))));
    }

    [Fact]
    public void Refusal_FollowedByTheEndOfItsSocket_StaysTheCause()
    {
        using var failures = new ConnectionFailureRecorder();

        foreach (var code in new[] { SocketError.ConnectionRefused, SocketError.OperationAborted })
        {
            failures.Log(LogLevel.Error, default, "", new SocketException((int)code), static (text, _) => text);
        }

        Assert.Equal(SocketError.ConnectionRefused, Assert.IsType<SocketException>(failures.Last).SocketErrorCode);
    }

    [RedisFact]
    public async Task Redis_ThatRecentlyRestarted_IsLoggedOnceForEachRestart()
    {
        const int Broken = 5;
        await using var server = await RedisServer.StartAsync();
        using var log = new LogLines(LogLevel.Information);
        await using var store = Store(server, log);
        await UntilProbedAsync(store);
        Assert.Equal(0, Told());
        Assert.DoesNotContain(log.All, static line => line.Contains("connection restored", StringComparison.Ordinal));
        for (var i = 0; i < Broken; i++)
        {
            await BreakConnectionsAsync(server);
            await UntilKnownAsync(store);
        }

        await server.RestartAsync(keepData: false);
        await UntilKnownAsync(store);

        await UntilToldAsync(1);
        Assert.Equal(1, Told());

        int Told() => log.All.Count(line => line.StartsWith(
            $"Redis {server.EndPoint} started 00:00:", StringComparison.Ordinal));

        Task UntilToldAsync(int times) => Poll.UntilAsync(
            () => Told() >= times, $"{times} warnings", LockRequests.Patience);
    }

    /// <summary>The connection outlives the request that made it, whose logging scope and trace would go on for
    /// good.</summary>
    [RedisFact]
    public async Task Redis_ThatEnds_IsLoggedOutsideTheRequestThatConnectedFirst()
    {
        var request = new AsyncLocal<string?> { Value = "first" };
        var told = new ConcurrentQueue<string?>();
        await using var server = await RedisServer.StartAsync();
        using var log = new LogLines(LogLevel.Warning);
        await using var store = Store(server, log);
        await UntilProbedAsync(store);
        log.OnLine = () => told.Enqueue(request.Value);

        await server.RestartAsync(keepData: false);

        await Poll.UntilAsync(() => !told.IsEmpty, "a warning about the restart", LockRequests.Patience);
        Assert.All(told, Assert.Null);
    }

    [Fact]
    public async Task Store_ThatIsDisposedOf_SaysNothingMore()
    {
        using var log = new LogLines(LogLevel.Warning);
        var store = (RedisLeaseStore)RedisLeaseStores.Create(
            new RedisLeaseOptions { Masters = ["localhost"] }, log: log);
        Assert.Equal("Redis localhost:6379", store.ToString());
        await store.DisposeAsync();

        Assert.False((await store.LoadAsync(Key)).IsKnown);

        Assert.Empty(log.All);
    }

    private static RedisLeaseStore Store(RedisServer server, LogLines log) => (RedisLeaseStore)RedisLeaseStores.Create(
        new RedisLeaseOptions { Masters = [server.EndPoint], CommandTimeout = TimeSpan.FromMilliseconds(200) },
        LivedTimeProvider.Instance,
        log);

    private static async Task BreakConnectionsAsync(RedisServer server)
    {
        await using var plain = await ConnectionMultiplexer.ConnectAsync($"{server.EndPoint},allowAdmin=true");
        await plain.GetDatabase().ExecuteAsync("CLIENT", "KILL", "TYPE", "normal", "SKIPME", "yes");
    }

    /// <summary>A store recognizes a restart only of a server that it has probed. A read does not wait for the first
    /// probe, but a new lease does.</summary>
    private static Task UntilProbedAsync(ILeaseStore store)
    {
        var tries = 0;
        return Poll.UntilAsync(
            async () => (await store.PlaceAsync($"probed/{++tries}", LeaseWrites.Of(1_000))).Outcome
                == StoreOutcome.Done,
            "a new lease",
            LockRequests.Patience);
    }

    private static Task UntilKnownAsync(ILeaseStore store) => Poll.UntilAsync(
        async () => (await store.LoadAsync(Key)).IsKnown, "an answer", LockRequests.Patience);
}
