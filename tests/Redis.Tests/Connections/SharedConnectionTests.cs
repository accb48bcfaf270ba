using LockActors.Actors;
using LockActors.Client;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using StackExchange.Redis;

namespace LockActors.Redis.Tests;

/// <summary>Leases over a connection that the application has, with the settings that it has by default: it keeps
/// commands while it is lost, and gives each of them 5 s.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class SharedConnectionTests
{
    private const int Applications = 40;
    private static readonly LockKey Key = "shared";
    private static readonly string Name = $"lock:{Key}";
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    /// <summary>The client library waits for a part of this time before it connects again.</summary>
    private const string BackSoon = "connectTimeout=5000,abortConnect=false";

    [RedisTheory]
    [InlineData(null)]
    [InlineData("reports")]
    public async Task UseRedis_TakesTheApplicationsConnection_AndLeavesItOpen(string? name)
    {
        await using var rig = await RedisRig.StartAsync();
        var plain = await rig.PlainAsync();
        var before = await ClientsAsync(plain);
        var services = new ServiceCollection().AddSingleton(plain.Multiplexer);
        (name is null ? services.AddLockClient() : services.AddLockClient(name)).UseRedis(
            static provider => provider.GetRequiredService<IConnectionMultiplexer>(),
            static options => options.KeyPrefix = "mine:");
        await using (var provider = services.BuildServiceProvider())
        {
            var client = name is null
                ? provider.GetRequiredService<ILockClient>()
                : provider.GetRequiredKeyedService<ILockClient>(name);
            await using var handle = await client.AcquireAsync(Key);

            Assert.True(await plain.KeyExistsAsync($"mine:{Key}"));
            Assert.Equal(before, await ClientsAsync(plain));
        }

        Assert.False(await plain.KeyExistsAsync($"mine:{Key}"));
    }

    [RedisFact]
    public async Task AddRedisLeaseStore_TakesTheApplicationsConnection()
    {
        await using var rig = await RedisRig.StartAsync();
        var plain = await rig.PlainAsync();
        await using var provider = new ServiceCollection()
            .AddSingleton(plain.Multiplexer)
            .AddRedisLeaseStore(static provider => provider.GetRequiredService<IConnectionMultiplexer>())
            .AddLocalLockService()
            .BuildServiceProvider();

        await provider.GetRequiredService<ILockService>().TakeAsync(Key);

        Assert.True(await plain.KeyExistsAsync(Name));
    }

    /// <summary>The container closes its connection after it has disposed of the store.</summary>
    [RedisFact]
    public async Task Dispose_RightAfterARelease_LeavesNoLeaseBehind()
    {
        await using var rig = await RedisRig.StartAsync();
        for (var i = 0; i < Applications; i++)
        {
            var services = new ServiceCollection()
                .AddSingleton<TimeProvider>(LivedTimeProvider.Instance)
                .AddSingleton<IConnectionMultiplexer>(
                    _ => ConnectionMultiplexer.Connect($"{rig.Server.EndPoint},{PatientRedis.Words}"));
            services.AddLockClient().UseRedis(
                static provider => provider.GetRequiredService<IConnectionMultiplexer>());
            await using var provider = services.BuildServiceProvider();
            var service = provider.GetRequiredService<ILockService>();
            await service.ReleaseAsync(await service.TakeAsync($"{Key}/{i}", Minute));
        }

        var keys = (await rig.PlainAsync()).Multiplexer.GetServers()[0].KeysAsync(pattern: "lock:*");
        Assert.Empty(await keys.ToListAsync());
    }

    [RedisFact]
    public async Task Service_RenewsAndHandsOn()
    {
        await using var rig = await RedisRig.StartAsync();
        var plain = await rig.PlainAsync();
        var service = Service(rig, plain.Multiplexer);
        var first = await service.TakeAsync(Key);
        var next = service.AcquireAsync(Key, LockRequests.New(wait: Minute)).AsTask();

        Assert.Equal(RenewOutcome.Renewed, (await service.RenewAsync(Key, first.LeaseId, 3 * Minute)).Outcome);
        Assert.InRange((await plain.KeyTimeToLiveAsync(Name))!.Value, LockRequests.Ttl, 3 * Minute);
        Assert.False(next.IsCompleted);
        await service.ReleaseAsync(first);

        var second = (await next.Soon()).Grant!;
        Assert.True(second.Token > first.Token);
        Assert.Equal(second.LeaseId.Reveal(), await plain.StringGetAsync(Name));
    }

    /// <summary>The application puts a prefix before the names of its own channels.</summary>
    [RedisFact]
    public async Task KeyspaceEvents_ReportTheEndOfAThirdPartyHolder()
    {
        await using var rig = await RedisRig.StartAsync(
            options: new RedisServerOptions { ExtraArguments = ["--notify-keyspace-events", "KA"] });
        var plain = await rig.PlainAsync();
        var shared = await rig.ConnectAsync("channelPrefix=app:");

        // A service whose clock is paused never polls by itself.
        var store = rig.Store(options => Over(options, shared));
        using var service = new LocalLockService(new LocalLockOptions { Store = store }, new SimClock());
        await plain.StringSetAsync(Name, "theirs", Minute, When.NotExists);
        var waiting = service.AcquireAsync(Key, LockRequests.New(wait: Minute)).AsTask();
        await Poll.UntilAsync(
            async () => (long)((RedisResult[])(await plain.ExecuteAsync(
                "PUBSUB", "NUMSUB", $"__keyspace@0__:{Name}"))!)[1] == 1,
            "the service to listen",
            LockRequests.Patience);

        await plain.KeyDeleteAsync(Name);

        Assert.Equal(LockOutcome.Granted, (await waiting.Soon()).Outcome);
    }

    /// <summary>The connection itself would wait for ten minutes.</summary>
    [RedisFact]
    public async Task Acquire_WhileRedisIsFrozen_IsUnavailableInTime()
    {
        await using var rig = await RedisRig.StartAsync();
        var shared = await rig.ConnectAsync("syncTimeout=600000,asyncTimeout=600000");
        var service = rig.Service(options => Over(options, shared) with { CommandTimeout = TimeSpan.FromSeconds(2) });
        using var client = new LockClient(service);
        await service.ReleaseAsync(await service.TakeSoonAsync(Key));
        await rig.Server.FreezeAsync();

        await Assert.ThrowsAsync<LockUnavailableException>(
            () => client.TryAcquireAsync(Key).AsTask().Soon());

        // The placing arrives after all: it must not block the key for its time.
        await rig.Server.ThawAsync();
        await service.TakeSoonAsync(Key);
    }

    /// <summary>The connection keeps commands for when it is back. It is given none.</summary>
    [RedisFact]
    public async Task Commands_WhileTheConnectionIsLost_FailAtOnceAndNeverArrive()
    {
        await using var rig = await RedisRig.StartAsync();
        var shared = await rig.ConnectAsync($"asyncTimeout=600000,{BackSoon}");
        var store = rig.Store(options => Over(options, shared) with { CommandTimeout = TimeSpan.FromSeconds(30) });
        await store.WarmAsync();
        await rig.Server.KillAsync();
        await Poll.UntilAsync(() => !shared.IsConnected, "the connection to be lost", LockRequests.Patience);

        var lost = await store.PlaceAsync(Key, LeaseWrites.Of(1)).AsTask().Soon();
        await rig.Server.RestartAsync(keepData: false);
        await Poll.UntilAsync(
            async () => (await store.PlaceAsync("after", LeaseWrites.Of(2))).Outcome == StoreOutcome.Done,
            "the connection to be back",
            TimeSpan.FromMinutes(1));

        Assert.Equal(StoreOutcome.Failed, lost.Outcome);
        Assert.Equal($"{rig.Server.EndPoint}: the application's connection is lost", lost.Cause);
        Assert.False(await (await rig.PlainAsync()).KeyExistsAsync(Name));
    }

    [RedisFact]
    public async Task Masters_OfSeveralConnections_AreAQuorum()
    {
        await using var rig = await RedisRig.StartAsync(masters: 3);
        var connections = new List<IConnectionMultiplexer>();
        for (var master = 0; master < rig.Servers.Count; master++)
        {
            connections.Add((await rig.PlainAsync(master)).Multiplexer);
        }

        var service = Service(rig, [.. connections]);
        await service.ReleaseAsync(await service.TakeAsync(Key));
        await rig.Servers[0].KillAsync();

        var grant = await service.TakeSoonAsync(Key);

        Assert.Equal(RenewOutcome.Renewed, (await service.RenewAsync(Key, grant.LeaseId, Minute)).Outcome);
        Assert.Equal(grant.LeaseId.Reveal(), await connections[1].GetDatabase().StringGetAsync(Name));
        await rig.Servers[1].KillAsync();
        Assert.Equal(LockOutcome.Unavailable, (await service.TryAsync("other")).Outcome);
    }

    [RedisFact]
    public async Task OneRedis_ByTwoConnections_HasOneVote()
    {
        await using var rig = await RedisRig.StartAsync();
        var service = Service(rig, (await rig.PlainAsync()).Multiplexer, (await rig.PlainAsync()).Multiplexer);

        Assert.Equal(LockOutcome.Unavailable, (await service.TryAsync(Key)).Outcome);
    }

    [RedisFact]
    public async Task Locks_WhileConnectionsAreKilled_AreNeverHeldTwice()
    {
        const int Workers = 8, Rounds = 25;
        await using var rig = await RedisRig.StartAsync();
        var plain = await rig.PlainAsync();
        var one = await rig.ConnectAsync($"asyncTimeout=5000,{BackSoon}");
        var other = await rig.ConnectAsync($"asyncTimeout=5000,{BackSoon}");
        LocalLockService[] services = [Service(rig, one), Service(rig, other)];
        var (inside, last, entered) = (0, 0L, 0);

        var working = Task.WhenAll(Enumerable.Range(0, Workers).Select(worker =>
            Task.Run(() => WorkAsync(services[worker % 2]))));
        while (!working.IsCompleted)
        {
            await plain.ExecuteAsync("CLIENT", "KILL", "TYPE", "normal", "SKIPME", "yes");
            var before = entered;
            await Poll.UntilAsync(
                () => working.IsCompleted || Volatile.Read(ref entered) > before, "another lock", Minute);
        }

        await working;
        Assert.Equal(Workers * Rounds, entered);

        async Task WorkAsync(ILockService service)
        {
            for (var round = 0; round < Rounds; round++)
            {
                var grant = await service.TakeAsync(Key, Minute, wait: Minute);
                Assert.Equal(1, Interlocked.Increment(ref inside));
                Assert.True(grant.Token.Value > Interlocked.Exchange(ref last, grant.Token.Value));
                Interlocked.Increment(ref entered);
                Assert.Equal(0, Interlocked.Decrement(ref inside));
                await service.ReleaseAsync(grant);
            }
        }
    }

    private static LocalLockService Service(RedisRig rig, params IConnectionMultiplexer[] connections) =>
        rig.Service(options => Over(options, connections));

    private static RedisLeaseOptions Over(RedisLeaseOptions options, params IConnectionMultiplexer[] connections) =>
        options with
        {
            Masters = [],
            Connections = [.. connections.Select(HandOut)],
        };

    private static Func<IConnectionMultiplexer> HandOut(IConnectionMultiplexer connection) => () => connection;

    private static async Task<int> ClientsAsync(IDatabase plain)
    {
        // The connection for subscriptions may come later.
        await plain.Multiplexer.GetSubscriber().PingAsync();
        return ((string?)await plain.ExecuteAsync("CLIENT", "LIST"))!.Trim().Split('\n').Length;
    }
}
