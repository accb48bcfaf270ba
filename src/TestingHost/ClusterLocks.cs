using System.Collections.Concurrent;
using LockActors.Grains;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Orleans.Serialization;
using Orleans.Storage;

namespace LockActors.TestingHost;

/// <summary>The leases and lock options that the silos of one test cluster share.</summary>
internal sealed class ClusterLocks(Action<LockGrainOptions>? configure)
{
    private const string StorageName = "LockActors.TestingHost";

    private readonly ConcurrentDictionary<(string State, GrainId Grain), SharedStorage.Row> _rows = new();

    public void AddTo(ISiloBuilder silo)
    {
        var grains = silo.AddLockGrains(configure);
        if (silo.Services.Any(static service => service.ServiceKey is StorageName))
        {
            return;
        }

        silo.Services.AddKeyedSingleton<IGrainStorage>(
            StorageName, (services, _) => new SharedStorage(_rows, services.GetRequiredService<Serializer>()));
        grains.StoreIn(StorageName);
        MuteCrashDetection(silo.Services);
    }

    /// <summary>A test cluster declares a killed silo dead at once, so its probe timeout delays no lock. Shorter probes
    /// would only let a busy machine fail tests.</summary>
    private static void MuteCrashDetection(IServiceCollection services)
    {
        // Replaced rather than removed, because the application's own AddLockGrains() would add it again.
        services.Remove(services.Single(static service => service.ImplementationType == typeof(CrashDetection)));
        services.AddSingleton<IConfigurationValidator, CrashDetection>(
            static provider => ActivatorUtilities.CreateInstance<CrashDetection>(provider, NullLoggerFactory.Instance));
    }
}
