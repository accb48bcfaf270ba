namespace LockActors;

/// <summary>A granted lease: its id, fencing token and validity.</summary>
public sealed record LockGrant
{
    /// <summary>The lock key.</summary>
    public required LockKey Key { get; init; }

    /// <summary>The secret lease id.</summary>
    public required LeaseId LeaseId { get; init; }

    /// <summary>The fencing token of the lease; the first one if it has a block of tokens.</summary>
    public required FencingToken Token { get; init; }

    /// <summary>The number of consecutive fencing tokens reserved for the lease, starting at
    /// <see cref="Token"/>.</summary>
    public int TokenBlock { get; init; } = 1;

    /// <summary>The requested TTL.</summary>
    public required TimeSpan Ttl { get; init; }

    /// <summary>How long the lease is valid, counted from <see cref="CountedFrom"/>, before subtracting the clock drift
    /// allowance.</summary>
    public required TimeSpan ValidFor { get; init; }

    /// <summary>The time on this process's monotonic clock (<see cref="Clock.Monotonic"/>) at which
    /// <see cref="ValidFor"/> starts.</summary>
    public required TimeSpan CountedFrom { get; init; }

    /// <summary>Whether the lease has its full TTL. If false, the grant is provisional and must be confirmed.</summary>
    public bool Confirmed { get; init; } = true;

    /// <summary>Whether the transport must confirm this provisional grant, even for a caller that confirms by itself
    /// (see <see cref="LockRequest.IsProxied"/>). A renewal would not confirm it, or its caller does not expect to.
    /// </summary>
    internal bool NeedsProxyConfirm { get; init; }

    /// <summary>Whether the client may cache the lease after its holder is done (<see cref="ILeaseCache"/>).</summary>
    internal bool MayKeep { get; init; }

    /// <summary>The time on the monotonic clock at which the holder must treat the lease as expired:
    /// <see cref="CountedFrom"/> + <see cref="ValidFor"/> minus the clock drift allowance.</summary>
    public TimeSpan ValidUntil => Drift.HolderDeadline(CountedFrom, ValidFor);
}
