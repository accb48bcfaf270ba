using Orleans.Runtime.Placement;

namespace LockActors.Silo.Cluster.Routing;

/// <summary>Places a grain on the silo that owns its directory entry, so that it is registered and unregistered without
/// a network message.</summary>
internal sealed class DirectoryOwnerPlacementDirector(GrainDirectoryHashRing ring, IClusterMembershipService membership)
    : IPlacementDirector
{
    public Task<SiloAddress> OnAddActivation(
        PlacementStrategy strategy, PlacementTarget target, IPlacementContext context)
    {
        var compatible = context.GetCompatibleSilos(target);

        // A migration specifies its target with a placement hint.
        var silo = IPlacementDirector.GetPlacementHint(target.RequestContextData, compatible)
            ?? ring.OwnerOf(membership.CurrentSnapshot, target.GrainIdentity);
        return Task.FromResult(silo is not null && compatible.Contains(silo)
            ? silo
            : compatible[Random.Shared.Next(compatible.Length)]);
    }
}
