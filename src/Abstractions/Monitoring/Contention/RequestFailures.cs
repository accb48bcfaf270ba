namespace LockActors.Monitoring;

/// <summary>The requests of a key family that ended without the lock, apart from timeouts and cancellations.</summary>
public sealed record RequestFailures
{
    /// <summary>The try-acquires that found the lock taken. That is their normal result under contention.</summary>
    public long Refused { get; init; }

    /// <summary>The requests that were invalid, such as those with another limit than their semaphore's.</summary>
    public long Rejected { get; init; }

    /// <summary>The requests that failed because the lease store did.</summary>
    public long StoreUnavailable { get; init; }

    /// <summary>The requests that failed because the silo of their lock did not answer.</summary>
    public long SiloUnavailable { get; init; }

    /// <summary>The requests that failed because too many acquires were waiting.</summary>
    public long Overloaded { get; init; }

    internal long Unavailable => StoreUnavailable + SiloUnavailable + Overloaded;
}
