using LockActors.Contracts;
using Orleans.Metadata;

namespace LockActors.Grains;

/// <summary>Detects silos of earlier releases in the cluster, by their grain manifests.</summary>
internal sealed class PeerVersions(IClusterManifestProvider manifests) : IPeerVersions
{
    /// <summary>Only the first release has grains of this type.</summary>
    private static readonly GrainType OfFirst = GrainType.Create("locksilo");

    private Answer? _last;

    public bool HaveFirst => Ask().HasFirst;

    /// <summary>Whether the cluster has silos of earlier releases, which read only a lock's first row in a grain
    /// storage.</summary>
    public bool HaveOneRow => Ask().HasOneRow;

    /// <summary>Whether the cluster has silos of release 0.9 or earlier, which count the holds of a scope in memory.
    /// </summary>
    public bool HaveHoldsInMemory => Ask().HasHoldsInMemory;

    private static bool HasLocksWithout(GrainManifest silo, string property) =>
        silo.Grains.TryGetValue(LockGrainTypes.LockType, out var locks) && !locks.Properties.ContainsKey(property);

    private Answer Ask()
    {
        var manifest = manifests.Current;
        var last = _last;
        if (last?.Manifest != manifest)
        {
            var silos = manifest.AllGrainManifests;
            last = new Answer(
                manifest,
                silos.Any(static silo => silo.Grains.ContainsKey(OfFirst)),
                silos.Any(static silo => HasLocksWithout(silo, SecondRowsAttribute.Property)),
                silos.Any(static silo => HasLocksWithout(silo, StoredHoldsAttribute.Property)));
            _last = last;
        }

        return last;
    }

    private sealed record Answer(ClusterManifest Manifest, bool HasFirst, bool HasOneRow, bool HasHoldsInMemory);
}
