namespace LockActors.Simulation.Restoring;

/// <summary>What happens to one silo around the time of a data loss.</summary>
internal enum SiloFault
{
    None,
    Crash,
    Pause,
    CutFromRedis,

    /// <summary>Its grains migrate, and it stays. The state of some is lost on the way.</summary>
    Rebalance,

    /// <summary>It shuts down, and all its grains migrate.</summary>
    Shutdown,

    /// <summary>It takes seconds to shut down, and half of its grains do not migrate.</summary>
    LongShutdown,
}
