using LockActors.Actors;
using LockActors.Client;
using LockActors.Client.Orleans;
using LockActors.Redis;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Storage;

namespace LockActors.Grains.Tests.StoredHolders;

/// <summary>A cluster in which one silo takes locks, and another hosts all lock grains until the test replaces it.
/// Each silo has its own connection to the store.</summary>
internal sealed class ReplaceableLockSilo : IAsyncDisposable
{
    private const string StorageName = "leases";

    private readonly List<RedisServer> _masters = [];
    private readonly RowStorage _rows = new();
    private readonly MigrationStateDropper _migrations = new();
    private ApplicationCluster _cluster = null!;

    public OrleansLockService Service { get; private set; } = null!;

    public LockClient Locks { get; private set; } = null!;

    public IGrainFactory Grains => CallerServices.GetRequiredService<IGrainFactory>();

    public RedisServer Redis => _masters.Single();

    private IServiceProvider CallerServices => _cluster.Silos[0].ServiceProvider;

    public static RedisLeaseOptions OptionsFor(List<RedisServer> masters) => new()
    {
        Masters = masters.ConvertAll(static master => $"{master.EndPoint},{PatientRedis.Words}"),
        YoungMasters = YoungMasters.Allow,
        CommandTimeout = TimeSpan.FromSeconds(20),
        NodeTimeout = TimeSpan.FromSeconds(5),
    };

    public async Task StartAsync(StoreKind store)
    {
        while (_masters.Count < store switch { StoreKind.Redis => 1, StoreKind.Redlock => 3, _ => 0 })
        {
            _masters.Add(await RedisServer.StartAsync());
        }

        _cluster = await ApplicationCluster.StartAsync([false, true], Configure, hasClient: false);
        Service = new(Grains);
        Locks = new(Service);
    }

    /// <summary>The next silo starts only after the shutdown, so no grain migrates.</summary>
    public async Task RestartAsync()
    {
        await _cluster.StopAsync(_cluster.Silos[1]);
        await _cluster.AddSiloAsync(hostsLocks: true);
    }

    public async Task StopAndLoseMigrationStateAsync()
    {
        await _cluster.AddSiloAsync(hostsLocks: true);
        await _cluster.StopAsync(_cluster.Silos[1]);
        Assert.True(_migrations.HasDropped, "no grain tried to migrate");
    }

    public async Task KillAsync()
    {
        var killed = _cluster.Silos[1];
        await killed.StopSiloAsync(stopGracefully: false);
        await CallerServices.GetRequiredService<IClusterMembershipService>().TryKill(killed.SiloAddress);
        await _cluster.AddSiloAsync(hostsLocks: true);
    }

    public async ValueTask DisposeAsync()
    {
        Locks?.Dispose();
        Service?.Dispose();
        await (_cluster?.DisposeAsync() ?? ValueTask.CompletedTask);
        await Task.WhenAll(_masters.Select(static master => master.DisposeAsync().AsTask()));
    }

    private void Configure(ISiloBuilder silo)
    {
        silo.AddOutgoingGrainCallFilter(_migrations);
        silo.Services.AddOptions<LockGrainOptions>()
            .Configure<ILeaseStore>(static (options, store) => options.Store = store);
        if (_masters.Count == 0)
        {
            silo.Services.AddKeyedSingleton<IGrainStorage>(StorageName, _rows);
            new LockGrainsBuilder(silo).StoreIn(StorageName);
            return;
        }

        silo.Services.AddRedisLeaseStore(OptionsFor(_masters));
    }
}
