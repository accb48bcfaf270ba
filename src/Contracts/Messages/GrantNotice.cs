namespace LockActors.Contracts;

/// <summary>A granted lease, as a lock grain sends it to its holder.</summary>
[GenerateSerializer, Immutable]
[Alias("LockActors.GrantNotice")]
public sealed record GrantNotice
{
    /// <summary>The lock key.</summary>
    [Id(0)]
    public required string Key { get; init; }

    /// <summary>The id of the granted request.</summary>
    [Id(1)]
    public required Guid RequestId { get; init; }

    /// <summary>The secret lease id.</summary>
    [Id(2)]
    public required Guid LeaseId { get; init; }

    /// <summary>The fencing token of the lease; the first one if it has a block of tokens.</summary>
    [Id(3)]
    public required long Token { get; init; }

    /// <summary>The number of consecutive fencing tokens reserved for the lease, starting at
    /// <see cref="Token"/>.</summary>
    [Id(4)]
    public int TokenBlock { get; init; } = 1;

    /// <summary>The requested TTL.</summary>
    [Id(5)]
    public required TimeSpan Ttl { get; init; }

    /// <summary>The lease's remaining validity when the grain sent this message. The holder must count it from before
    /// it sent its call.</summary>
    [Id(6)]
    public required TimeSpan ValidFor { get; init; }

    /// <summary>Whether the lease has its full TTL. If false, the grant is provisional and must be confirmed.</summary>
    [Id(7)]
    public bool Confirmed { get; init; } = true;

    /// <summary>Whether the caller may cache the lease after its holder is done: it asked to
    /// (<see cref="AcquireCall.MayKeep"/>), and no other client is waiting. Default: false.</summary>
    [Id(9)]
    public bool MayKeep { get; init; }

    /// <summary>Obsolete. A silo leaves it at zero.</summary>
    [Id(10)]
    public TimeSpan KeepFor { get; init; }

    /// <summary>For a pushed grant, the <see cref="AcquireCall.WaitedFor"/> of the last call that the grain received.
    /// The grant was made after that call, so the holder counts <see cref="ValidFor"/> from before it sent that call.
    /// Default: zero, the first call.</summary>
    [Id(8)]
    public TimeSpan WaitedFor { get; init; }

    /// <summary>When a provisional grant was sent, in microseconds since 1970 by the silo's clock. It shows how late
    /// the call is that takes an offered upgrade, whatever the caller's clock.</summary>
    [Id(11)]
    internal long OfferedAt { get; init; }

    /// <summary>See <see cref="LockGrant.NeedsProxyConfirm"/>.</summary>
    [Id(12)]
    internal bool NeedsProxyConfirm { get; init; }
}
