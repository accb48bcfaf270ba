namespace LockActors.Silo.Cluster.Routing;

/// <summary>Selects <see cref="DirectoryOwnerPlacementDirector"/>.</summary>
internal sealed class ColocatedPlacement : PlacementStrategy;
