namespace LockActors.Contracts;

/// <summary>One lease in a batch renewal.</summary>
[GenerateSerializer, Immutable]
[Alias("LockActors.RenewCall")]
public readonly record struct RenewCall
{
    /// <summary>The lock key.</summary>
    [Id(0)]
    public required string Key { get; init; }

    /// <summary>The lease id.</summary>
    [Id(1)]
    public required Guid LeaseId { get; init; }

    /// <summary>The new TTL, counted from now.</summary>
    [Id(2)]
    public required TimeSpan Ttl { get; init; }

    /// <summary>The request context of the lease's holder; null if it is empty.</summary>
    [Id(3)]
    internal Dictionary<string, object>? Context { get; init; }

    /// <summary>The validity that the lease has left if this is a retry, which a busy silo serves by urgency. It is
    /// null for a first attempt, and from a client that does not know this field.</summary>
    [Id(4)]
    internal TimeSpan? ValidFor { get; init; }

    /// <summary>Whether the receiving silo serves the lock itself, as a standby if it lacks the grain.</summary>
    [Id(5)]
    internal bool IsForStandby { get; init; }
}
