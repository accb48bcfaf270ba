using LockActors.Actors;
using LockActors.Grains.Tests.StoredHolders;
using LockActors.Redis;
using LockActors.Sqlite;
using LockActors.TestKit;
using Microsoft.Extensions.Logging.Abstractions;

namespace LockActors.Grains.Tests.RoundTrips;

/// <summary>The stores and lock services that all round-trip tests share. Each is started at its first use.</summary>
public sealed class RoundTripHosts : IAsyncLifetime
{
    private static readonly TimeSpan StoreTimeout = TimeSpan.FromMinutes(1);

    private readonly Dictionary<(HostKind, StoreKind, bool IsOther), GatedHost> _hosts = [];
    private readonly Stack<IAsyncDisposable> _owned = [];
    private readonly List<RedisServer> _servers = [];
    private readonly TempFolder _folder = new();
    private readonly RowStorage _rows = new();
    private readonly SimClock _clock = new();
    private readonly ChangeSignal _changed = new();
    private int _runs;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        while (_owned.TryPop(out var part))
        {
            await part.DisposeAsync();
        }

        await _folder.DisposeAsync();
    }

    /// <summary>Begins a test on a new key.</summary>
    internal async Task<RoundTripRun> BeginAsync(HostKind host, StoreKind store) => new(
        await GetAsync(host, store, isOther: false),
        await GetAsync(HostKind.Local, store, isOther: true),
        $"trips/{++_runs}",
        _clock,
        _changed);

    private async Task<GatedHost> GetAsync(HostKind kind, StoreKind storeKind, bool isOther)
    {
        if (!_hosts.TryGetValue((kind, storeKind, isOther), out var host))
        {
            var store = await OpenAsync(storeKind);
            if (store is IAsyncDisposable connection)
            {
                _owned.Push(connection);
            }

            host = kind == HostKind.Silo
                ? await GatedSiloHost.StartAsync(store, _clock, _changed.Set)
                : await GatedLocalHost.StartAsync(store, _clock);
            _owned.Push(_hosts[(kind, storeKind, isOther)] = host);
        }

        return host;
    }

    private async Task<ILeaseStore> OpenAsync(StoreKind kind) => kind switch
    {
        StoreKind.File => new FileLeaseStore(_folder.PathOf("locks.db"), TimeProvider.System, StoreTimeout),
        StoreKind.GrainStorage =>
            new GrainStorageLeaseStore(_rows, "test", new(), new SimClock(), NullLogger.Instance, static () => false),
        StoreKind.Redis => await ConnectAsync(first: 0, count: 1),
        _ => await ConnectAsync(first: 1, count: 3),
    };

    private async Task<ILeaseStore> ConnectAsync(int first, int count)
    {
        while (_servers.Count < first + count)
        {
            _servers.Add(await RedisServer.StartAsync());
            _owned.Push(_servers[^1]);
        }

        var options = ReplaceableLockSilo.OptionsFor(_servers.GetRange(first, count));
        return RedisLeaseStores.Create(options, LivedTimeProvider.Instance);
    }
}
