using LockActors.TestKit;

namespace LockActors.Chaos.Stores;

/// <summary>The servers that keep the leases, and the faults under which exclusion is promised there.</summary>
internal abstract class Store(params IAsyncDisposable[] servers) : IAsyncDisposable
{
    private readonly List<ReplicationPath[]> _paths = [];

    public abstract Harm[] Harms { get; }

    /// <summary>How many replicas must have a lease.</summary>
    public int Awaited { get; init; }

    /// <summary>Whether processes make restarted masters catch up.</summary>
    public virtual bool CatchesUp => false;

    /// <summary>The delay of each reply to a silo or a client process.</summary>
    public TimeSpan Latency { get; private set; }

    /// <summary>The address of a silo, for faults that take locks of their own.</summary>
    public Uri? LockServer { get; set; }

    /// <summary>A request that the store answers at once.</summary>
    protected virtual ReadOnlyMemory<byte> Ping => LatencyCheck.RedisPing;

    /// <summary>What one process sends and is sent is held up, and arrives late.</summary>
    protected Harm Cut => CutOf("cut a process off", _paths);

    /// <summary>To its clients the store is frozen.</summary>
    protected Harm CutAll => CutOf("cut all off", [[.. _paths.SelectMany(static paths => paths)]]);

    /// <summary>Each process is cut off from one master of a quorum, so rivals reach different majorities.</summary>
    protected Harm SplitVotes =>
        CutOf("split the votes", [[.. _paths.Select(static (paths, process) => paths[process % paths.Length])]]);

    public static async Task<Store> StartAsync(Setup setup, TimeSpan latency)
    {
        var options = new RedisServerOptions { HasOwnClock = true };
        Store store = setup switch
        {
            Setup.Replicas => new Replicas(await ReplicatedRedis.StartAsync(TimeSpan.FromMilliseconds(200), options)),
            Setup.Awaited =>
                new Replicas(await ReplicatedRedis.StartAsync(TimeSpan.FromMilliseconds(20), options)) { Awaited = 1 },
            Setup.Sentinel => new Sentinel(await RedisSentinel.StartAsync(new() { Latency = latency })),
            Setup.Cluster => await Shards.StartAsync(latency),
            Setup.CatchUp => await CatchingUpMasters.StartAsync(),
            Setup.Postgres => new Postgres(await PostgresServer.StartAsync()),
            Setup.DefaultsStorage => new GrainStorage(await MasterSet.StartAsync(1, new() { Durable = true })),
            _ => new Masters(
                await MasterSet.StartAsync(setup is Setup.Quorum or Setup.DefaultsQuorum ? 3 : 1, options)),
        };
        store.Latency = latency;
        await store.SeedForeignKeysAsync();
        return store;
    }

    /// <summary>The masters for one more process; none where only silos reach the store.</summary>
    public abstract string[] Open();

    /// <summary>The settings for one more silo.</summary>
    public virtual Dictionary<string, string> OpenForSilo(bool shortFences) => Open()
        .Select(static (master, i) => ($"LOCKACTORS_STORE__MASTERS__{i}", master))
        .Append(("LOCKACTORS_STORE__REPLICAS", $"{Awaited}"))
        .Append(("LOCKACTORS_STORE__YOUNGMASTERS", CatchesUp ? "catch-up" : "exclude"))
        .Append(("LOCKACTORS_STORE__SHORTFENCES", $"{shortFences}")).ToDictionary();

    /// <inheritdoc cref="LatencyCheck.RunAsync"/>
    public async Task<string> CheckLatencyAsync() => await LatencyCheck.RunAsync(await AddressesAsync(), Ping, Latency);

    /// <summary>Describes each of the <see cref="ForeignKeys"/> that was changed or copied.</summary>
    public virtual Task<IEnumerable<string>> CheckForeignKeysAsync() => Task.FromResult<IEnumerable<string>>([]);

    public async ValueTask DisposeAsync()
    {
        foreach (var part in _paths.SelectMany(static paths => paths).Concat(servers))
        {
            await part.DisposeAsync();
        }
    }

    protected static Harm[] HarmsOf(params RedisServer[] servers) =>
    [
        Harm.Of("freeze a Redis", servers, static one => one.FreezeAsync(), static one => one.ThawAsync()),
        KillConnectionsOf(servers),
    ];

    protected static Harm KillConnectionsOf(IReadOnlyList<RedisServer> servers) => new(
        "kill connections",
        async random =>
        {
            for (var i = 0; i < 20; i++)
            {
                await servers[random.Next(servers.Count)].AskAsync("CLIENT KILL TYPE normal");
                await RealTime.PassAsync(random.Next(100));
            }
        });

    /// <summary>Writes <see cref="ForeignKeys"/> before the first process starts.</summary>
    protected virtual Task SeedForeignKeysAsync() => Task.CompletedTask;

    /// <summary>The path of each process to one master.</summary>
    protected IEnumerable<ReplicationPath> PathsOf(int master) => _paths.Select(paths => paths[master]);

    /// <summary>The addresses to which silos and client processes now send their commands.</summary>
    protected virtual Task<IEnumerable<string>> AddressesAsync() =>
        Task.FromResult(_paths.SelectMany(static paths => paths).Select(static path => path.EndPoint));

    /// <summary>Addresses of the servers that <see cref="Cut"/> cuts together.</summary>
    protected string[] PathsTo(params RedisServer[] targets) =>
        Add(Array.ConvertAll(targets, target => ReplicationPath.To(target, Latency)));

    protected string[] Add(params ReplicationPath[] paths)
    {
        _paths.Add(paths);
        return Array.ConvertAll(paths, static path => path.EndPoint);
    }

    private static Harm CutOf(string name, List<ReplicationPath[]> victims) => Harm.Of(
        name, victims,
        static paths => Task.Run(() => Array.ForEach(paths, static path => path.Cut())),
        static paths => Task.Run(() => Array.ForEach(paths, static path => path.Mend())));
}
