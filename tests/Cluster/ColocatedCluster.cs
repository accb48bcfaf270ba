namespace LockActors.Cluster;

/// <summary>A cluster with <c>Silo:Directory</c> = colocated.</summary>
public sealed class ColocatedCluster : SilosOnRedis
{
    private protected override IReadOnlyDictionary<string, string> Settings { get; } =
        new Dictionary<string, string>(Patient) { ["LOCKACTORS_SILO__DIRECTORY"] = "colocated" };
}
