namespace LockActors;

/// <summary>The outcome of <see cref="ILockService.LetExpireAsync"/>. The lease is unchanged in every case.</summary>
public enum LetExpireOutcome
{
    /// <summary>The service knows that the hold is done.</summary>
    Noted = 1,

    /// <summary>The lease has no such hold, or its validity is over.</summary>
    NotHeld = 2,

    /// <summary>Unknown: no answer came in time. The call is safe to repeat.</summary>
    Unavailable = 3,

    /// <summary>The service does not take the call, for example because it is of an earlier release. It reports the
    /// expiry as a loss.</summary>
    Unsupported = 4,
}
