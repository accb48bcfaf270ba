using LockActors.Actors;
using LockActors.Grains;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Orleans.Storage;

namespace Orleans.Hosting;

/// <summary>The silo builder that <c>AddLockGrains</c> returns. It adds settings of lock grains to the methods of
/// <see cref="ISiloBuilder"/>.</summary>
public sealed class LockGrainsBuilder : ISiloBuilder
{
    private readonly ISiloBuilder _silo;

    internal LockGrainsBuilder(ISiloBuilder silo) => _silo = silo;

    /// <summary>The services of the silo.</summary>
    public IServiceCollection Services => _silo.Services;

    /// <summary>The configuration of the silo.</summary>
    public IConfiguration Configuration => _silo.Configuration;

    /// <summary>Stores leases in one of the silo's grain storage providers that supports ETags, such as Redis, ADO.NET
    /// (PostgreSQL or SQL Server), Azure or DynamoDB. Every silo of a cluster must use the same one. Its rows hold the
    /// fencing counter of each lock, and LockActors never deletes them; the manual describes how to clean them
    /// up.</summary>
    /// <param name="name">The name of the grain storage, as in <c>AddRedisGrainStorage(name, ...)</c>.</param>
    /// <param name="options">The timeout and other options. Default: those of
    /// <see cref="GrainStorageOptions"/>.</param>
    /// <exception cref="ArgumentException">The name is empty, or an option is out of range. If the silo has no grain
    /// storage of that name, it fails to start with an <see cref="OrleansConfigurationException"/>.</exception>
    public LockGrainsBuilder StoreIn(string name, GrainStorageOptions? options = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        var checkedOptions = options ?? new GrainStorageOptions();
        checkedOptions.Validate();
        Services.AddSingleton<ILeaseStore>(services => Create(services, name, checkedOptions));
        return this;
    }

    /// <summary>Saves a round trip for each new key, in a cluster that already uses
    /// <c>AddDistributedGrainDirectory()</c> or an external grain directory. This silo then activates and registers a
    /// lock grain without looking it up first. The directory still prevents a second activation.</summary>
    /// <remarks>Placement strategies and hints no longer apply to this silo's calls of lock grains. The method wraps
    /// the silo's directory cache, and raises <c>SiloMessagingOptions.MaxForwardCount</c> by one. With Orleans' default
    /// directory, or a custom or disabled cache, the silo fails to start with an
    /// <see cref="OrleansConfigurationException"/>.</remarks>
    public LockGrainsBuilder SkipDirectoryLookups()
    {
        LocationGuessing.Use(this);
        return this;
    }

    /// <summary>Turns off standbys, which serve a key from the lease store while its grain cannot be reached. The locks
    /// of a silo that hangs or crashes are then unavailable until Orleans has declared it dead. One silo that calls it
    /// turns them off for the cluster.</summary>
    public LockGrainsBuilder DisableStandbys()
    {
        Services.Configure<StandbyOptions>(static options => options.IsEnabled = false);
        return this;
    }

    private static GrainStorageLeaseStore Create(IServiceProvider services, string name, GrainStorageOptions options)
    {
        var storage = services.GetKeyedService<IGrainStorage>(name) ?? throw new OrleansConfigurationException(
            $"StoreIn(\"{name}\") names a grain storage that the silo does not have (in settings, the ServiceKey of "
            + $"the ProviderType GrainStorage); add the section Orleans:GrainStorage:{name}, or call for example "
            + $"AddRedisGrainStorage(\"{name}\", ...) or AddAdoNetGrainStorage(\"{name}\", ...).");
        var time = services.GetRequiredKeyedService<TimeProvider>(TimeProviderNames.Grains);
        var log = (services.GetService<ILoggerFactory>() ?? NullLoggerFactory.Instance)
            .CreateLogger("LockActors.Grains");
        var store = new GrainStorageLeaseStore(
            storage, name, options, time, log, () => services.GetRequiredService<PeerVersions>().HaveOneRow);
        if (store.IsInMemory)
        {
            log.StorageIsMemory(name);
        }

        return store;
    }
}
