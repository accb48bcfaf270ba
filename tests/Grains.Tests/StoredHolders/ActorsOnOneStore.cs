using LockActors.Actors;
using LockActors.Actors.Monitoring;
using LockActors.Redis;
using LockActors.Sqlite;
using LockActors.TestKit;
using Microsoft.Extensions.Logging.Abstractions;

namespace LockActors.Grains.Tests.StoredHolders;

/// <summary>Activations of one key without a cluster. Each has its own connection to a real store, and one that is no
/// longer called has crashed.</summary>
internal sealed class ActorsOnOneStore(StoreKind kind) : IAsyncDisposable
{
    public static readonly TimeSpan Ttl = TimeSpan.FromMinutes(5);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("lockactors-holders-");
    private readonly List<ActorTable> _tables = [];
    private int _crashed;

    public List<RedisServer> Masters { get; } = [];

    /// <summary>The storage behind <see cref="StoreKind.GrainStorage"/>.</summary>
    public RowStorage Rows { get; } = new();

    /// <summary>The table of the latest activation.</summary>
    public ActorTable LastTable => _tables[^1];

    public static async Task<ActorsOnOneStore> StartAsync(StoreKind kind)
    {
        var actors = new ActorsOnOneStore(kind);
        while (actors.Masters.Count < kind switch { StoreKind.Redis => 1, StoreKind.Redlock => 3, _ => 0 })
        {
            actors.Masters.Add(await RedisServer.StartAsync());
        }

        return actors;
    }

    public static LockRequest Permit(int limit) =>
        new() { Id = RequestId.New(), Mode = LockMode.Semaphore, Limit = limit, Ttl = Ttl };

    public static async Task<LeaseId> TakeAsync(LockActor actor, LockRequest request)
    {
        var reply = await actor.AcquireAsync(request);
        Assert.True(reply.Grant is not null, $"{reply.Outcome} {reply.Cause}");
        return reply.Grant.LeaseId;
    }

    public static async Task<RenewOutcome> RenewAsync(LockActor actor, LeaseId lease) =>
        (await actor.RenewAsync(lease, Ttl)).Outcome;

    /// <param name="recordsHolders">False for an activation that writes as release 0.6 does.</param>
    /// <param name="service">Another number stands for another cluster.</param>
    /// <param name="claim">The number from which its claims take their id and their gap of versions. Default: another
    /// one for each activation.</param>
    public LockActor Activate(bool recordsHolders = true, uint service = 1, long? claim = null)
    {
        // The clock stands still, and differs for each activation.
        var time = new SimClock();
        time.Advance(TimeSpan.FromMilliseconds(_tables.Count + 1));
        _tables.Add(new(LockLimits.Default, Open(), Ttl, time, new ProcessMonitor(time, "silo", NullLogger.Instance))
        {
            Service = service,
            RecordsHolders = recordsHolders,
            Random = new FixedRandom(claim ?? _tables.Count),
        });
        return _tables[^1].Get("k");
    }

    /// <summary>Ends all activations and closes their stores, so that none restores its lease.</summary>
    public async Task CrashAsync()
    {
        foreach (var table in _tables.Skip(_crashed))
        {
            table.Dispose();
            await ((table.Store as IAsyncDisposable)?.DisposeAsync() ?? default);
        }

        _crashed = _tables.Count;
    }

    public async ValueTask DisposeAsync()
    {
        await CrashAsync();
        foreach (var master in Masters)
        {
            await master.DisposeAsync();
        }

        _folder.Delete(recursive: true);
    }

    private ILeaseStore Open() => kind switch
    {
        StoreKind.File => new FileLeaseStore(Path.Combine(_folder.FullName, "locks.db"), TimeProvider.System, Ttl),
        StoreKind.GrainStorage =>
            new GrainStorageLeaseStore(Rows, "test", new(), new SimClock(), NullLogger.Instance, static () => false),
        _ => RedisLeaseStores.Create(ReplaceableLockSilo.OptionsFor(Masters)),
    };

    private sealed class FixedRandom(long number) : Random
    {
        public override long NextInt64() => number;
    }
}
