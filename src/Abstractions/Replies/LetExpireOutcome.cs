namespace LockActors;

/// <summary>The outcome of <see cref="ILockService.LetExpireAsync"/>. The lease keeps its remaining time.</summary>
public enum LetExpireOutcome
{
    /// <summary>The service recorded that the hold is finished.</summary>
    Noted = 1,

    /// <summary>The lease has no such hold, or has expired.</summary>
    NotHeld = 2,

    /// <summary>The service did not respond in time, so the outcome is unknown. The call is safe to repeat.</summary>
    Unavailable = 3,

    /// <summary>The service does not support the call, for example because it has not been upgraded yet. It will report
    /// the expiry as a loss.</summary>
    Unsupported = 4,
}
