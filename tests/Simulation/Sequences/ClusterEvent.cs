namespace LockActors.Simulation.Sequences;

/// <summary>An ordinary event in production.</summary>
internal enum ClusterEvent
{
    /// <summary>The lock's silo shuts down gracefully, and its grain migrates.</summary>
    Deployment,

    /// <summary>The lock's silo is killed.</summary>
    Crash,

    /// <summary>The lock's silo does nothing for up to 1.5 s.</summary>
    Pause,

    /// <summary>The store restarts without its data.</summary>
    Restart,

    /// <summary>The store fails over to a replica that lacks the last write.</summary>
    Failover,
}
