using LockActors.Contracts;

namespace LockActors.Grains;

/// <summary>Tells the parts that do not know Orleans of earlier releases in the cluster.</summary>
internal sealed class PeerVersions(IClusterManifestProvider manifests) : IPeerVersions
{
    public bool HaveFirst => ClusterFeatures.Of(manifests.Current).HasFirstRelease;

    /// <inheritdoc cref="ClusterFeatures.HasOneRow"/>
    public bool HaveOneRow => ClusterFeatures.Of(manifests.Current).HasOneRow;
}
