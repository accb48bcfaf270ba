using System.ComponentModel;

namespace LockActors.Contracts;

/// <summary>Obsolete. The lease that a client of the first release reclaims after a silo crash.</summary>
[Obsolete("Renew the lease.")]
[EditorBrowsable(EditorBrowsableState.Never)]
[GenerateSerializer, Immutable]
[Alias("LockActors.ClaimCall")]
public sealed record ClaimCall
{
    /// <summary>The lease id.</summary>
    [Id(0)]
    public required Guid LeaseId { get; init; }

    /// <summary>Its first fencing token.</summary>
    [Id(1)]
    public required long Token { get; init; }

    /// <summary>The number of fencing tokens reserved for the lease. Default: 1.</summary>
    [Id(2)]
    public int TokenBlock { get; init; } = 1;

    /// <summary>The id of the request that was granted the lease.</summary>
    [Id(3)]
    public required Guid RequestId { get; init; }

    /// <summary>The holder name of that request. Default: none.</summary>
    [Id(4)]
    public string? Owner { get; init; }

    /// <summary>The new time to live. Default: 30 s.</summary>
    [Id(5)]
    public TimeSpan Ttl { get; init; } = LockRequest.DefaultTtl;
}
