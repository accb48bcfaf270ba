using Orleans.Metadata;

namespace LockActors.Contracts;

internal sealed partial class ClusterFeatures
{
    /// <summary>Only the first release has grains of this type.</summary>
    private static readonly GrainType OfFirstRelease = GrainType.Create("locksilo");

    private readonly (bool FirstRelease, bool OneRow, bool HoldsInMemory) _outdated;

    public bool HasFirstRelease => _outdated.FirstRelease;

    /// <summary>Whether a silo reads only a lock's first row in a grain storage.</summary>
    public bool HasOneRow => _outdated.OneRow;

    /// <summary>Whether a silo counts the holds of a scope in memory, as release 0.9 and earlier ones do.</summary>
    public bool HasHoldsInMemory => _outdated.HoldsInMemory;

    private static (bool FirstRelease, bool OneRow, bool HoldsInMemory) FindOutdatedSilos(ClusterManifest cluster)
    {
        return (
            cluster.AllGrainManifests.Any(static silo => silo.Grains.ContainsKey(OfFirstRelease)),
            HasLocksWithout(SecondRows),
            HasLocksWithout(StoredHolds));

        bool HasLocksWithout(string property) => cluster.AllGrainManifests.Any(silo =>
            silo.Grains.TryGetValue(LockGrainTypes.LockType, out var locks) && !locks.Properties.ContainsKey(property));
    }
}
