namespace LockActors;

/// <summary>A snapshot of a lock's holder, for monitoring. It does not contain the secret lease id.</summary>
public sealed partial record HolderSnapshot
{
    /// <summary>The holder's name, or a name derived from its request id.</summary>
    public string Name { get; init; } = "";

    /// <summary>The fencing token of the lease; the first one if it has a block of tokens.</summary>
    public required FencingToken Token { get; init; }

    /// <summary>The lock mode of the lease.</summary>
    public LockMode Mode { get; init; }

    /// <summary>The number of semaphore permits held; 0 for the other modes.</summary>
    public int Permits { get; init; }

    /// <summary>Whether the client caches the lease until another client requests the lock. A cached lease may be in
    /// use or idle.</summary>
    public bool Kept { get; init; }

    /// <summary>The other locks that this holder has been waiting for, for at least 250 ms, as reported by its
    /// client.</summary>
    public IReadOnlyList<LockKey> WaitsFor { get; init; } = [];

    /// <summary>The number of re-entrant holds on the lease.</summary>
    public int HoldCount { get; init; } = 1;

    /// <summary>The time to live of the lease.</summary>
    public TimeSpan Ttl { get; init; }

    /// <summary>How long ago the lease was granted.</summary>
    public TimeSpan HeldFor { get; init; }

    /// <summary>The time until the lease expires unless it is renewed.</summary>
    public TimeSpan ExpiresIn { get; init; }

    /// <summary>False while the grant is provisional: it was pushed to a waiter, which has not confirmed it
    /// yet.</summary>
    public bool Confirmed { get; init; } = true;

    /// <summary>The name of the API key that requested the lock over HTTP, if known.</summary>
    public string? ApiKeyName { get; init; }

    /// <summary>The W3C trace id of the acquire that took the lease, if it was recorded.</summary>
    public string? TraceId { get; init; }

    /// <summary>The address of the silo in which the holder runs. Null for a holder outside the silos, and for a lease
    /// that was loaded from the lease store, which does not record it.</summary>
    public string? Silo { get; init; }
}
