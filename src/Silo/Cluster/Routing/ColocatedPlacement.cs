namespace LockActors.Silo.Cluster.Routing;

/// <summary>Selects <see cref="ColocatedPlacementDirector"/>.</summary>
internal sealed class ColocatedPlacement : PlacementStrategy;
