using LockActors.Actors;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>Connecting and reconnecting. A lost connection is retried soon, and each attempt gets its full
/// timeout.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class ConnectTests
{
    private static readonly LockKey Key = "connect";

    [RedisFact]
    public async Task Connection_ThatTakesLongToBeMade_IsMade_AlsoAfterItWasLost()
    {
        await using var rig = await RedisRig.StartAsync();
        await using var proxy = new SlowProxy(rig.Server, TimeSpan.FromSeconds(1));
        var store = rig.Store(options => options with
        {
            Masters = [$"{rig.Server.EndPoint},connectTimeout=30000,{proxy.Tunnel}"],
        });

        await UntilKnownAsync(store, "a first connection");

        await rig.Server.RestartAsync(keepData: false);
        await UntilKnownAsync(store, "a second connection");
    }

    /// <summary>StackExchange.Redis takes several addresses for one Redis and uses any that answers, so two clients
    /// would hold one lock.</summary>
    [RedisFact]
    public async Task ConnectionString_OfSeveralMasters_GrantsNothingAndSaysWhy()
    {
        await using var rig = await RedisRig.StartAsync(2);
        var addresses = string.Join(',', rig.Servers.Select(static server => server.EndPoint));
        var service = rig.Service(options => options with { Masters = [$"{addresses},{PatientRedis.Words}"] });

        var reply = await service.TryAsync(Key);

        Assert.Equal(LockOutcome.Unavailable, reply.Outcome);
        Assert.Contains("names several masters", reply.Cause, StringComparison.Ordinal);
    }

    /// <summary>A program that starts, tries once and ends must get its lock. The usual time limit of a vote is
    /// shorter than it takes to connect.</summary>
    [RedisFact]
    public async Task FirstVote_OfAProcess_WaitsForTheConnections()
    {
        await using var rig = await RedisRig.StartAsync(3);
        var proxies = rig.Servers.Select(server => new SlowProxy(server, TimeSpan.FromMilliseconds(300))).ToArray();
        var service = rig.Service(options => options with
        {
            Masters = [.. rig.Servers.Zip(proxies, static (server, proxy) => $"{server.EndPoint},{proxy.Tunnel}")],
            NodeTimeout = new RedisLeaseOptions().NodeTimeout,
        });

        var reply = await service.TryAsync(Key, TimeSpan.FromSeconds(10));

        Assert.Equal((LockOutcome.Granted, null), (reply.Outcome, reply.Cause));
        foreach (var proxy in proxies)
        {
            await proxy.DisposeAsync();
        }
    }

    [RedisTheory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task FirstTry_OfAProcess_HasTheTimeThatAConnectionHas(int masters)
    {
        await using var rig = await RedisRig.StartAsync(masters);
        var proxies = rig.Servers.Select(server => new SlowProxy(server, TimeSpan.FromMilliseconds(300))).ToArray();
        var service = rig.Service(options => options with
        {
            Masters = [.. options.Masters.Zip(proxies, static (master, proxy) => $"{master},{proxy.Tunnel}")],
            CommandTimeout = TimeSpan.FromMilliseconds(10),
            NodeTimeout = TimeSpan.FromMilliseconds(10),
        });

        var reply = await service.TryAsync(Key);

        Assert.Equal((LockOutcome.Granted, null), (reply.Outcome, reply.Cause));
        await Task.WhenAll(proxies.Select(static proxy => proxy.DisposeAsync().AsTask()));
    }

    /// <summary>A program that has just started is slow: its code is compiled as it runs.</summary>
    [RedisFact]
    public async Task FirstVote_OfAProcess_HasTheTimeThatOneRedisHas()
    {
        await using var rig = await RedisRig.StartBehindPathsAsync(3);
        foreach (var path in rig.Paths)
        {
            path.ScriptDelay = TimeSpan.FromMilliseconds(200);
        }

        var service = rig.Service(
            static options => options with { NodeTimeout = new RedisLeaseOptions().NodeTimeout });

        var reply = await service.TryAsync(Key);

        Assert.Equal((LockOutcome.Granted, null), (reply.Outcome, reply.Cause));
    }

    /// <summary>What a replica knows may be over.</summary>
    [RedisFact]
    public async Task Replica_BesideADeadMaster_SaysNothingOfALock()
    {
        await using var rig = await RedisRig.StartAsync(2);
        await (await rig.PlainAsync(1)).ExecuteAsync("REPLICAOF", "127.0.0.1", $"{rig.Servers[0].Port}");
        var store = rig.Store(options => RedisRig.Hurried(options) with
        {
            Masters = [$"{rig.Servers[0].EndPoint},{rig.Servers[1].EndPoint},{PatientRedis.Words}"],
        });
        await UntilKnownAsync(store, "a connection");

        await rig.Servers[0].KillAsync();
        await Poll.UntilAsync(
            async () => !(await store.LoadAsync(Key)).IsKnown, "the replica to be silent", LockRequests.Patience);
    }

    private static Task UntilKnownAsync(ILeaseStore store, string what)
    {
        var cause = "";
        return Poll.UntilAsync(
            async () =>
            {
                var state = await store.LoadAsync(Key);
                cause = state.Cause;
                return state.IsKnown;
            },
            () => $"{what}; there is none because of {cause}",
            LockRequests.Patience);
    }
}
