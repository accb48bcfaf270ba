namespace LockActors.Simulation.Swarm;

internal enum ClaimState
{
    Asking,
    Refused,
    Cancelled,

    /// <summary>The call has thrown, so its outcome is unknown.</summary>
    Failed,

    Held,
    Detaching,

    /// <summary>It is saved, and no process renews it.</summary>
    Detached,

    /// <summary>An upgrade or a resume has taken over its hold.</summary>
    Continued,

    Releasing,
    Released,

    /// <summary>Its release has failed, or has reported that the lock was not held.</summary>
    NotReleased,

    /// <summary>Its process has ended while it was asking, held or releasing.</summary>
    Crashed,
}
