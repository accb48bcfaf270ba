namespace LockActors.Simulation.SlowCalls;

/// <summary>Which activation serves the calls of a <see cref="SlowCallSimulation"/>.</summary>
public enum SlowCallRoute
{
    /// <summary>The grain serves all calls.</summary>
    Grain,

    /// <summary>The standby serves all calls.</summary>
    Standby,

    /// <summary>The grain's silo falls silent at some moment, and unanswered calls are repeated at the standby.
    /// </summary>
    Failover,
}
