using LockActors.Actors;
using LockActors.Actors.Monitoring;
using LockActors.TestKit;
using StackExchange.Redis;

namespace LockActors.Redis.Tests;

/// <summary>Some redis-servers, lock services over them, and a plain connection to each: what a fault test
/// needs.</summary>
internal sealed class RedisRig : IAsyncDisposable
{
    private readonly List<IAsyncDisposable> _stores = [];
    private readonly List<IDisposable> _others = [];

    public required IReadOnlyList<RedisServer> Servers { get; init; }

    /// <summary>The network path to each server, where the stores go by one; otherwise none.</summary>
    public IReadOnlyList<RedisPath> Paths { get; private set; } = [];

    /// <summary>An application's keys, which must be untouched on each running server when the test ends.</summary>
    public List<ForeignKeys> Foreign { get; } = [];

    public RedisServer Server => Servers[0];

    public static async Task<RedisRig> StartAsync(int masters = 1, RedisServerOptions? options = null) => new()
    {
        Servers = await Task.WhenAll(Enumerable.Range(0, masters).Select(_ => RedisServer.StartAsync(options))),
    };

    /// <summary>The same with <see cref="Foreign"/> keys on each server.</summary>
    public static async Task<RedisRig> StartWithForeignKeysAsync(int masters = 1, RedisServerOptions? options = null)
    {
        var rig = await StartAsync(masters, options);
        rig.Foreign.AddRange(await ForeignKeys.SeedAsync(rig.Servers));
        return rig;
    }

    /// <summary>The same with a path to each server that the test can tamper with.</summary>
    public static async Task<RedisRig> StartBehindPathsAsync(int masters = 1)
    {
        var rig = await StartAsync(masters);
        rig.Paths = [.. rig.Servers.Select(RedisPath.To)];
        return rig;
    }

    /// <summary>A lock service of its own, as another process would run it.</summary>
    public LocalLockService Service(Func<RedisLeaseOptions, RedisLeaseOptions>? change = null, int? masters = null) =>
        Service(Store(change, masters));

    /// <summary>A lock service on a store.</summary>
    public LocalLockService Service(ILeaseStore store)
    {
        var service = new LocalLockService(new LocalLockOptions { Store = store });
        _others.Add(service);
        return service;
    }

    /// <summary>The actor of a key on a new silo of one cluster, which records and takes over holders.</summary>
    public LockActor Activate(ILeaseStore store, LockKey key)
    {
        var time = LivedTimeProvider.Instance;
        var table = new ActorTable(new(), store, LockRequests.Patience, time, new ProcessMonitor(time))
        {
            Service = 1,
            RecordsHolders = true,
        };
        _others.Add(table);
        return table.Get(key);
    }

    /// <summary>A lease store of its own, which has not connected yet.</summary>
    public ILeaseStore Store(
        Func<RedisLeaseOptions, RedisLeaseOptions>? change = null,
        int? masters = null,
        TimeProvider? time = null,
        LogLines? log = null)
    {
        var options = new RedisLeaseOptions
        {
            Masters = Paths.Count > 0 ? [.. Paths.Select(static path => $"{path.EndPoint},{PatientRedis.Words}")] :
            [
                .. Servers.Take(masters ?? Servers.Count).Select(static server =>
                    $"{server.EndPoint},{(server.IsRunning ? PatientRedis.Words : PatientRedis.WordsIfRefused)}"),
            ],
            CommandTimeout = TimeSpan.FromSeconds(20),
            NodeTimeout = TimeSpan.FromSeconds(5),
            YoungMasters = YoungMasters.Allow,
        };
        var store = RedisLeaseStores.Create(
            change?.Invoke(options) ?? options, time ?? LivedTimeProvider.Instance, log);
        _stores.Add((IAsyncDisposable)store);
        return store;
    }

    /// <summary>The options that a program has which sets none.</summary>
    public RedisLeaseOptions Usual => new() { Masters = [.. Paths.Select(static path => path.EndPoint)] };

    /// <summary>For a Redis that does not answer: 2 s are enough to see that.</summary>
    public static RedisLeaseOptions Hurried(RedisLeaseOptions options) => options with
    {
        CommandTimeout = TimeSpan.FromSeconds(2),
        NodeTimeout = TimeSpan.FromSeconds(2),
    };

    /// <summary>A client that knows only Redis.</summary>
    public async Task<IDatabase> PlainAsync(int server = 0) =>
        (await ConnectAsync("allowAdmin=true", server)).GetDatabase();

    /// <summary>A connection as an application has one.</summary>
    /// <param name="more">Further words of its connection string.</param>
    /// <param name="server">Which of the servers.</param>
    public async Task<ConnectionMultiplexer> ConnectAsync(string more = "", int server = 0)
    {
        var connection = await ConnectionMultiplexer.ConnectAsync(
            $"{Servers[server].EndPoint},{PatientRedis.Words},{more}");
        _others.Add(connection);
        return connection;
    }

    /// <summary>Waits until every master has the lease of a lock. A grant needs a majority: other votes come later, and
    /// one that a busy machine lost comes back with a renewal.</summary>
    public async Task UntilAllVotedAsync(ILockService service, LockGrant grant)
    {
        for (var i = 0; i < Servers.Count; i++)
        {
            var plain = await PlainAsync(i);
            await Poll.UntilAsync(HasVotedAsync, $"the vote of master {i}", LockRequests.Patience);

            async Task<bool> HasVotedAsync()
            {
                var hasVoted = await plain.KeyExistsAsync($"lock:{grant.Key}");
                if (!hasVoted)
                {
                    await service.RenewAsync(grant.Key, grant.LeaseId, LockRequests.Ttl);
                }

                return hasVoted;
            }
        }
    }

    /// <summary>A grant needs only a majority. A master that is still connecting could miss the next round, and might
    /// then have the lease of a rival for all that the store knows.</summary>
    public async Task UntilEveryMasterVotesAsync(ILeaseStore store)
    {
        var masters = await Task.WhenAll(Enumerable.Range(0, Servers.Count).Select(PlainAsync));
        var tries = 0;
        await Poll.UntilAsync(
            async () =>
            {
                var key = $"warm/{++tries}";
                await store.PlaceAsync(key, LeaseWrites.Of(1_000));
                var votes = await Task.WhenAll(masters.Select(master => master.KeyExistsAsync($"lock:{key}")));
                return !votes.Contains(false);
            },
            "a vote of every master",
            LockRequests.Patience);
    }

    /// <summary>Checks the <see cref="Foreign"/> keys before a loss of data, and writes them again after it.</summary>
    public async Task WipeAsync(Func<Task> wipe)
    {
        await ForeignKeys.AssertUntouchedAsync(Foreign);
        await wipe();
        await Task.WhenAll(Foreign.Select(static keys => keys.ReseedAsync()));
    }

    /// <summary>Wipes a server, by default the first, with <c>FLUSHALL</c>.</summary>
    public Task FlushAsync(RedisServer? server = null) => WipeAsync(() => (server ?? Server).AskAsync("FLUSHALL"));

    public async ValueTask DisposeAsync()
    {
        try
        {
            await ForeignKeys.AssertUntouchedAsync(Foreign.FindAll(static keys => keys.Server.IsRunning));
        }
        finally
        {
            await StopAsync();
        }
    }

    private async Task StopAsync()
    {
        _others.ForEach(other => other.Dispose());
        foreach (var store in _stores)
        {
            await store.DisposeAsync();
        }

        foreach (var path in Paths)
        {
            await path.DisposeAsync();
        }

        foreach (var server in Servers)
        {
            await server.DisposeAsync();
        }
    }
}
