namespace LockActors;

/// <summary>The outcome of revoking a lock.</summary>
public enum RevokeOutcome
{
    /// <summary>The lease was revoked; its holder finds out at its next renewal. Also returned when a key with an
    /// excessive TTL (<see cref="LockState.HeldOverlong"/>) was removed from the lease store.</summary>
    Revoked = 1,

    /// <summary>The lock was not held, or was held with a different fencing token.</summary>
    NotHeld = 2,

    /// <summary>The service did not respond in time, so the outcome is unknown.</summary>
    Unavailable = 3,
}
