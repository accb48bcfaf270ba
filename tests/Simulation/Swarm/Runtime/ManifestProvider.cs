using System.Collections.Immutable;
using Orleans.Metadata;

namespace LockActors.Simulation.Swarm;

/// <summary>What one process knows of the grain classes of the active silos.</summary>
internal sealed class ManifestProvider : IClusterManifestProvider
{
    public ClusterManifest Current { get; set; } =
        new(MajorMinorVersion.Zero, ImmutableDictionary<SiloAddress, GrainManifest>.Empty);

    public IAsyncEnumerable<ClusterManifest> Updates => AsyncEnumerable.Empty<ClusterManifest>();

    public GrainManifest LocalGrainManifest => throw new NotSupportedException();
}
