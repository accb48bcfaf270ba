using LockActors.TestKit;

namespace LockActors.Cluster;

/// <summary>Silos in processes of their own, a Redis that knows the silos, and what keeps the leases.</summary>
internal sealed class LocalCluster : IAsyncDisposable
{
    private readonly List<ClusterClient> _clients = [];

    private readonly LeaseHome _home;

    private LocalCluster(LeaseHome home, RedisServer membership, RedisServer[] masters, PostgresServer? postgres)
    {
        _home = home;
        Membership = membership;
        Masters = masters;
        Postgres = postgres;
    }

    public RedisServer Membership { get; }

    /// <summary>The Redis servers that keep the leases.</summary>
    public IReadOnlyList<RedisServer> Masters { get; }

    /// <summary>Null when leases are not in one Redis.</summary>
    public RedisServer? Leases => Masters is [var only] ? only : null;

    /// <summary>Null when leases are not in PostgreSQL.</summary>
    public PostgresServer? Postgres { get; }

    public List<SupervisedSilo> Silos { get; } = [];

    public string ClusterId { get; } = $"cluster-{Guid.NewGuid():N}";

    /// <summary>What the silos said last, for messages about what did not happen.</summary>
    public string Tails => "the silos say:\n" + string.Join("\n\n", Silos.Select(silo => silo.Tail));

    /// <summary>Starts a cluster and waits until every silo is ready.</summary>
    /// <param name="silos">How many silos.</param>
    /// <param name="home">Where leases are kept. Default: in Redis.</param>
    /// <param name="maxTtl">The longest TTL. Default: a minute.</param>
    /// <param name="settings">More settings of the silos, by the names of their environment variables.</param>
    /// <param name="program">The project that the silos run. Default: the usual one for the leases' home.</param>
    public static async Task<LocalCluster> StartAsync(
        int silos,
        LeaseHome home = LeaseHome.Redis,
        TimeSpan? maxTtl = null,
        IReadOnlyDictionary<string, string>? settings = null,
        string? program = null)
    {
        var masters = home switch
        {
            LeaseHome.Redlock => 3,
            LeaseHome.Redis or LeaseHome.RedisGrainStorage => 1,
            _ => 0,
        };
        var cluster = new LocalCluster(
            home,
            await RedisServer.StartAsync(),
            await Task.WhenAll(Enumerable.Range(0, masters).Select(static _ => RedisServer.StartAsync())),
            home == LeaseHome.Postgres ? await PostgresServer.StartAsync() : null);
        var all = new Dictionary<string, string>(settings ?? new Dictionary<string, string>())
        {
            ["LOCKACTORS_LIMITS__MAXTTL"] = (maxTtl ?? TimeSpan.FromMinutes(1)).ToString("c"),
        };
        try
        {
            for (var number = 0; number < silos; number++)
            {
                cluster.Silos.Add(new SupervisedSilo(number, program ?? cluster.Program, cluster.Args(), all));
            }

            // The first one makes the membership table.
            await cluster.Silos[0].StartAsync();
            await Task.WhenAll(cluster.Silos.Skip(1).Select(silo => silo.StartAsync()));
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <param name="gateway">The only silo that the client connects to. Default: all.</param>
    public async Task<ClusterClient> ConnectAsync(SupervisedSilo? gateway = null)
    {
        var client = await ClusterClient.ConnectAsync(Membership.EndPoint, ClusterId, gateway?.Gateway);
        _clients.Add(client);
        return client;
    }

    /// <summary>Waits until every silo is ready and all of them count as members: until the silos agree on who is
    /// there, calls may go astray.</summary>
    public Task UntilWholeAsync(ClusterClient witness) => Poll.UntilAsync(
        async () => (await Task.WhenAll(Silos.Select(silo => silo.IsReadyAsync()))).All(static ready => ready)
            && await witness.CountSilosAsync() == Silos.Count,
        () => $"{Silos.Count} active silos; {Tails}",
        SupervisedSilo.Patience);

    /// <summary>Starts what a test killed, and lets go on what it froze.</summary>
    public async Task RestoreAsync()
    {
        foreach (var server in Masters.Prepend(Membership))
        {
            if (server is { IsRunning: false })
            {
                await server.RestartAsync(keepData: false);
            }
        }

        await Task.WhenAll(Silos.Select(silo => silo.RestoreAsync()));
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var client in _clients)
        {
            await client.DisposeAsync();
        }

        Silos.ForEach(silo => silo.Dispose());
        foreach (var server in Masters.Prepend(Membership))
        {
            await server.DisposeAsync();
        }

        await (Postgres?.DisposeAsync() ?? ValueTask.CompletedTask);
    }

    private string Program =>
        _home == LeaseHome.RedisGrainStorage ? "LockActors.StorageSilo" : "LockActors.Silo";

    private string[] Args()
    {
        string[] member = ["--cluster-id", ClusterId, "--cluster-redis", Membership.EndPoint];
        return _home switch
        {
            LeaseHome.RedisGrainStorage => [.. member, "--leases", Leases!.EndPoint],
            LeaseHome.Postgres =>
                [.. member, "--clustering", "redis", "--store", "postgres", "--postgres", Postgres!.Connection],
            LeaseHome.Redis => [.. member, "--clustering", "redis", "--store", "redis", "--redis", Leases!.EndPoint],
            LeaseHome.Redlock =>
            [
                .. member, "--clustering", "redis", "--store", "redlock", "--redis-young", "allow",
                "--redis", string.Join(',', Masters.Select(static master => master.EndPoint)),
            ],
            _ => [.. member, "--clustering", "redis", "--store", "none"],
        };
    }
}
