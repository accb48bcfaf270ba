using System.Collections.Concurrent;
using LockActors.Grains;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using Orleans.Storage;

namespace LockActors.TestingHost;

/// <summary>The leases and lock options that the silos of one test cluster share.</summary>
internal sealed class TestClusterLockState(Action<LockGrainOptions>? configure)
{
    private const string StorageName = "LockActors.TestingHost";

    private readonly ConcurrentDictionary<(string State, GrainId Grain), ClusterMemoryStorage.Row> _rows = new();

    public void AddTo(ISiloBuilder silo)
    {
        var grains = silo.AddLockGrains(configure);
        if (silo.Services.Any(static service => service.ServiceKey is StorageName))
        {
            return;
        }

        silo.Services.Configure<LockGrainOptions>(static options => options.IsInTestCluster = true);
        silo.Services.AddKeyedSingleton<IGrainStorage>(
            StorageName, (services, _) => new ClusterMemoryStorage(_rows, services.GetRequiredService<Serializer>()));
        grains.StoreIn(StorageName);
    }
}
