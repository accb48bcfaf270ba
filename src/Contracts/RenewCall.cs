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
}
