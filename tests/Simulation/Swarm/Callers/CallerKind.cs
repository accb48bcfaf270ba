namespace LockActors.Simulation.Swarm;

internal enum CallerKind
{
    OrleansClient,
    Grain,
    Http,
    Protocol,
    Direct,
}
