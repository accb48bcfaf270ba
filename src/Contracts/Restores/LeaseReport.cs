namespace LockActors.Contracts;

/// <summary>What a silo knows about the leases that a grace period may have to outlast.</summary>
/// <param name="Silo">The silo that reports.</param>
[GenerateSerializer, Immutable]
[Alias("LockActors.LeaseReport")]
internal sealed record LeaseReport([property: Id(0)] SiloAddress Silo)
{
    /// <summary>How much longer a lease of this silo with more than the default TTL may be valid; zero if it has none.
    /// </summary>
    [Id(1)]
    public TimeSpan LongLeasesFor { get; init; }

    /// <summary>How much longer a lease that no silo restores may be valid; zero if there is none.</summary>
    [Id(2)]
    public TimeSpan UnclaimedFor { get; init; }

    /// <summary>Whether the silo is stopping, and other silos have claimed all its leases.</summary>
    [Id(3)]
    public bool HasHandedOverAll { get; init; }

    /// <summary>Whether the silo shares keys with another, or did lately, so that it may have restored a lease that had
    /// ended there.</summary>
    [Id(4)]
    public bool MayHaveOutdatedLeases { get; init; }

    /// <summary>Orders the values of <see cref="LongLeasesFor"/>, so that a late report replaces no newer one.
    /// </summary>
    [Id(5)]
    public long LongLeasesVersion { get; init; }

    /// <summary>Whether a standby of the silo has written so lately that a grain may still remember a lease which that
    /// standby has ended.</summary>
    [Id(6)]
    public bool HasServedAsStandby { get; init; }
}
