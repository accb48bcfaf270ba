namespace LockActors;

/// <summary>The outcome of a renewal or a confirmation.</summary>
public enum RenewOutcome
{
    /// <summary>The lease was renewed; the reply states its validity.</summary>
    Renewed = 1,

    /// <summary>The lease has definitely ended.</summary>
    Lost = 2,

    /// <summary>The service did not respond in time, so the outcome is unknown. The lease keeps at least its previous
    /// validity; retry the call.</summary>
    Unavailable = 3,

    /// <summary>The TTL violates a limit. The lease is unchanged.</summary>
    Rejected = 4,
}
