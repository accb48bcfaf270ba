using System.ComponentModel;

namespace LockActors;

/// <summary>Obsolete. Describes a granted lease for <see cref="ILockService.ReclaimAsync"/>.</summary>
[Obsolete("Leases are renewed, not claimed.")]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record LeaseClaim
{
    /// <summary>The lease id.</summary>
    public required LeaseId LeaseId { get; init; }

    /// <summary>Its first fencing token.</summary>
    public required FencingToken Token { get; init; }

    /// <summary>The number of fencing tokens reserved for the lease. Default: 1.</summary>
    public int TokenBlock { get; init; } = 1;

    /// <summary>The id of the request that was granted the lease.</summary>
    public required RequestId Request { get; init; }

    /// <summary>The holder name of that request. Default: none.</summary>
    public OwnerId Owner { get; init; }
}
