namespace LockActors;

/// <summary>The outcome of a release.</summary>
public enum ReleaseOutcome
{
    /// <summary>The hold was released. Repeating the same release returns the same outcome.</summary>
    Released = 1,

    /// <summary>The lease had already ended, or never existed.</summary>
    NotHeld = 2,

    /// <summary>The service did not respond in time, so the outcome is unknown. The lease expires at the end of its
    /// TTL.</summary>
    Unavailable = 3,
}
