namespace LockActors.Contracts;

/// <summary>A lease whose former owner waits for the next one to claim it.</summary>
/// <param name="Key">The lock.</param>
/// <param name="Token">The lease's fencing token.</param>
[GenerateSerializer, Immutable]
[Alias("LockActors.HandedOverLease")]
internal sealed record HandedOverLease([property: Id(0)] string Key, [property: Id(1)] long Token)
{
    /// <summary>The lease id of a confirmed holder, whose lease the grain must first read from the store and extend.
    /// Null if the grain's own state is enough, as after a migration.</summary>
    [Id(2)]
    public Guid? ConfirmedHolder { get; init; }

    /// <summary>Whether the lease is shared or re-entered, so that a replica may have it without one of its holders.
    /// </summary>
    [Id(3)]
    public bool HasSeveralHolders { get; init; }

    /// <summary>How much longer its holder may rely on it. A replica may have it with less time.</summary>
    [Id(4)]
    public TimeSpan ValidFor { get; init; }
}
