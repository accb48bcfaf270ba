namespace LockActors.Simulation.Unrouted;

/// <summary>What the callers of a run do besides taking exclusive locks. A seed's remainder modulo 5 selects it.
/// </summary>
internal enum WorkloadKind
{
    Exclusive,
    Scopes,
    Upgrades,
    Permits,

    /// <summary>Scopes, readers and upgrades together.</summary>
    Mixed,
}
