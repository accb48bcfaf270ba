using LockActors.Grains;
using LockActors.Silo.Settings;
using Orleans.Configuration;

namespace LockActors.Silo.Cluster.Routing;

/// <summary>Configures how a call finds its grain: the grain directory, its cache, and placement.</summary>
/// <remarks>The distributed directory is the default although it is experimental: with the local one, a silo that
/// leaves also deactivates grains on healthy silos. The colocated one cannot be the default, because its silos cannot
/// join a running cluster that has another directory.</remarks>
internal static class GrainRoutingSetup
{
    /// <summary>The capacity of the directory cache. An entry takes about 340 bytes, and most locks are used
    /// once.</summary>
    private const int CachedLocations = 100_000;

    /// <summary>The number of directory partitions of each silo. With Orleans' default of one partition, the largest of
    /// four silos owns half of the entries on average. Silos with different numbers cannot form a cluster, so this one
    /// must never change.</summary>
    private const int ColocatedPartitions = 32;

    public static void UseRouting(this ISiloBuilder silo, SiloSettings settings)
    {
        silo.Configure<GrainDirectoryOptions>(static directory => directory.CacheSize = CachedLocations);
        if (!settings.IsAlone)
        {
            silo.Services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>, DirectoryKindCheck>();
        }

        if (settings.Directory != DirectoryKind.Local)
        {
            silo.AddDistributedGrainDirectory();

            // By default a crashed silo's directory range is blocked for 30 s, in case it is still running. Duplicate
            // lock activations are harmless, so clients need not wait for that.
            silo.Configure<GrainDirectoryOptions>(static directory => directory.RangeLeaseDuration = TimeSpan.Zero);
        }

        if (settings.Directory == DirectoryKind.Colocated)
        {
            UseColocation(silo);
            return;
        }

        silo.Services.AddSingleton<PlacementStrategy>(settings.Placement switch
        {
            PlacementKind.Resources => new ResourceOptimizedPlacement(),
            PlacementKind.Random => new RandomPlacement(),
            PlacementKind.Hash => new HashBasedPlacement(),
            _ => new PreferLocalPlacement(),
        });
        if (settings is { Directory: DirectoryKind.Distributed, Placement: PlacementKind.Local })
        {
            LocationGuessing.Use(silo);
        }
    }

    private static void UseColocation(ISiloBuilder silo)
    {
        silo.Configure<GrainDirectoryOptions>(static directory => directory.PartitionsPerSilo = ColocatedPartitions);
        silo.Configure<SiloOptions>(static options => options.SiloName = DirectoryKindCheck.NewColocatedName());
        silo.Services.AddSingleton<GrainDirectoryHashRing>();
        silo.Services.AddSingleton<PlacementStrategy, ColocatedPlacement>();
        silo.AddPlacementDirector<ColocatedPlacement, DirectoryOwnerPlacementDirector>();
        LocationGuessing.Use(silo, static services => services.GetRequiredService<GrainDirectoryHashRing>().OwnerOf);
    }
}
