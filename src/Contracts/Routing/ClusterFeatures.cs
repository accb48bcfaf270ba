using System.Runtime.CompilerServices;
using Orleans.Metadata;

namespace LockActors.Contracts;

/// <summary>What the silos of a cluster support, by their grain manifests.</summary>
internal sealed class ClusterFeatures
{
    /// <summary>The property of a lock grain that supports the second rows of colliding names in a grain storage.
    /// </summary>
    public const string SecondRows = "lockactors.second-rows";

    /// <summary>The property of a lock grain that keeps the holds of re-entrancy scopes in the store.</summary>
    public const string StoredHolds = "lockactors.stored-holds";

    /// <summary>The name of <see cref="ILockGrain"/> in the manifest of a silo that references LockActors.</summary>
    public static readonly GrainInterfaceType LockInterface = new("LockActors.ILockGrain");

    private static readonly GrainInterfaceType RouterInterface = new(ISiloRouterGrain.InterfaceType);

    /// <summary>Only the first release has grains of this type.</summary>
    private static readonly GrainType OfFirstRelease = GrainType.Create("locksilo");

    private static readonly ConditionalWeakTable<ClusterManifest, ClusterFeatures> ByManifest = [];

    private ClusterFeatures(ClusterManifest cluster)
    {
        var silos = cluster.Silos.Where(static silo => !silo.Key.IsClient).ToList();
        Silos = Where(static _ => true);
        Hosts = Where(static silo => silo.Grains.ContainsKey(LockGrainTypes.LockType));
        Standbys = Where(static silo => silo.Grains.ContainsKey(LockGrainTypes.StandbyType));
        Routers = Where(static silo => silo.Interfaces.ContainsKey(RouterInterface));
        Callers = Where(static silo => silo.Interfaces.ContainsKey(LockInterface));
        CanRelay = Hosts.Length > 0 && !Hosts.Union(Callers).Except(Routers).Any();
        HasFirstRelease = cluster.AllGrainManifests.Any(static silo => silo.Grains.ContainsKey(OfFirstRelease));
        HasOneRow = HasLocksWithout(SecondRows);
        HasHoldsInMemory = HasLocksWithout(StoredHolds);

        SiloAddress[] Where(Func<GrainManifest, bool> has) =>
            [.. silos.Where(silo => has(silo.Value)).Select(static silo => silo.Key)];

        bool HasLocksWithout(string property) => cluster.AllGrainManifests.Any(silo =>
            silo.Grains.TryGetValue(LockGrainTypes.LockType, out var locks) && !locks.Properties.ContainsKey(property));
    }

    /// <summary>The silos whose manifests have arrived.</summary>
    public SiloAddress[] Silos { get; }

    /// <summary>The silos with lock grains.</summary>
    public SiloAddress[] Hosts { get; }

    /// <summary>The silos with the standbys of lock grains.</summary>
    public SiloAddress[] Standbys { get; }

    /// <summary>The silos that reference LockActors, and so may call lock grains or forward the calls of clients.
    /// </summary>
    public SiloAddress[] Callers { get; }

    /// <summary>The silos that know the <see cref="ISiloRouterGrain"/>.</summary>
    public SiloAddress[] Routers { get; }

    /// <summary>Whether every silo that may get a call of the <see cref="ISiloRouterGrain"/> can read it.</summary>
    public bool CanRelay { get; }

    public bool HasFirstRelease { get; }

    /// <summary>Whether a silo reads only a lock's first row in a grain storage.</summary>
    public bool HasOneRow { get; }

    /// <summary>Whether a silo counts the holds of a scope in memory, as release 0.9 and earlier ones do.</summary>
    public bool HasHoldsInMemory { get; }

    public static ClusterFeatures Of(ClusterManifest cluster) =>
        ByManifest.GetValue(cluster, static cluster => new(cluster));

    /// <summary>Whether a silo hosts lock grains; null if its manifest has not arrived yet.</summary>
    public bool? IsHost(SiloAddress silo) => Silos.Contains(silo) ? Hosts.Contains(silo) : null;

    /// <summary>Whether a silo is known to have an <see cref="ISiloRouterGrain"/>.</summary>
    public bool HasRouter(SiloAddress silo) => Hosts.Contains(silo) && Routers.Contains(silo);
}
