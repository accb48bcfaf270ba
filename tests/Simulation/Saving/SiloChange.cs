namespace LockActors.Simulation.Saving;

/// <summary>What happens to the silo of the lock's grain.</summary>
internal enum SiloChange
{
    /// <summary>It shuts down gracefully as the only silo, so the grain does not migrate.</summary>
    Restart,

    Kill,

    /// <summary>It shuts down gracefully, and the grain's migration state is on time, late or lost.</summary>
    Migration,

    /// <summary>Each change is one of the other three.</summary>
    Any,
}
