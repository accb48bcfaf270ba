using System.Runtime.CompilerServices;
using Orleans.Metadata;

namespace LockActors.Contracts;

/// <summary>What the silos of a cluster support, by their grain manifests. The caller of a new grain method asks here
/// whether every silo that may see the call knows it.</summary>
internal sealed partial class ClusterFeatures
{
    /// <summary>The property of a lock grain that supports the second rows of colliding names in a grain storage.
    /// </summary>
    public const string SecondRows = "lockactors.second-rows";

    /// <summary>The property of a lock grain that keeps the holds of re-entrancy scopes in the store.</summary>
    public const string StoredHolds = "lockactors.stored-holds";

    /// <summary>The property of a lock grain that reads the ids and flags in the request context as text.</summary>
    public const string TextEntries = "lockactors.text-entries";

    /// <summary>The name of <see cref="ILockGrain"/> in the manifest of a silo that references LockActors.</summary>
    public static readonly GrainInterfaceType LockInterface = new("LockActors.ILockGrain");

    private static readonly GrainInterfaceType RouterInterface = new(ISiloRouterGrain.InterfaceType);

    private static readonly GrainInterfaceType RestoreInterface = new(ISiloRestoreGrain.InterfaceType);

    private static readonly ConditionalWeakTable<ClusterManifest, ClusterFeatures> ByManifest = [];

    private readonly SiloAddress[] _restorers;

    private ClusterFeatures(ClusterManifest cluster)
    {
        var silos = cluster.Silos.Where(static silo => !silo.Key.IsClient).ToList();
        Silos = Where(static _ => true);
        Hosts = Where(static silo => silo.Grains.ContainsKey(LockGrainTypes.LockType));
        Standbys = Where(static silo => silo.Grains.ContainsKey(LockGrainTypes.StandbyType));
        Routers = Where(static silo => silo.Interfaces.ContainsKey(RouterInterface));
        Callers = Where(static silo => silo.Interfaces.ContainsKey(LockInterface));
        _restorers = Where(static silo => silo.Interfaces.ContainsKey(RestoreInterface));
        WithoutRouter = [.. Hosts.Union(Callers).Except(Routers)];
        CanRelay = Hosts.Length > 0 && WithoutRouter is [];
        _outdated = FindOutdatedSilos(cluster);
        _typed = FindSilosWithoutTextEntries(cluster);

        SiloAddress[] Where(Func<GrainManifest, bool> has) =>
            [.. silos.Where(silo => has(silo.Value)).Select(static silo => silo.Key)];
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

    /// <summary>The silos that reference LockActors, but do not know the <see cref="ISiloRouterGrain"/>.</summary>
    public SiloAddress[] WithoutRouter { get; }

    /// <summary>Whether every silo that may get a call of the <see cref="ISiloRouterGrain"/> can read it.</summary>
    public bool CanRelay { get; }

    public static ClusterFeatures Of(ClusterManifest cluster) =>
        ByManifest.GetValue(cluster, static cluster => new(cluster));

    /// <summary>Whether a silo hosts lock grains; null if its manifest has not arrived yet.</summary>
    public bool? IsHost(SiloAddress silo) => Silos.Contains(silo) ? Hosts.Contains(silo) : null;

    /// <summary>Whether a silo is known to have an <see cref="ISiloRouterGrain"/>.</summary>
    public bool HasRouter(SiloAddress silo) => Hosts.Contains(silo) && Routers.Contains(silo);

    /// <summary>Whether a silo is known to have an <see cref="ISiloRestoreGrain"/>.</summary>
    public bool CoordinatesRestores(SiloAddress silo) => Hosts.Contains(silo) && _restorers.Contains(silo);
}
