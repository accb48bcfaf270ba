namespace LockActors.Simulation.Swarm;

/// <summary>The state that a grain takes from one silo to another.</summary>
internal sealed record Migration(GrainActivation From, Luggage State);
