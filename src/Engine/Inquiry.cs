using LockActors.Monitoring;

namespace LockActors.Engine;

/// <summary>A call that needs to know what the lease store has now, since other processes change that too.</summary>
internal sealed class Inquiry
{
    public CallId Call { get; set; }

    /// <summary>A holder that is not known here: its lease is taken over if the store has it.</summary>
    public LeaseId Holder { get; init; }

    /// <summary>Whether to revoke what is found.</summary>
    public bool Revokes { get; init; }

    /// <summary>The token to revoke; null for any.</summary>
    public FencingToken? Token { get; init; }

    public RevokeNote? Note { get; init; }

    /// <summary>Whether the store lacked the lease that is held here, and was told of it again.</summary>
    public bool IsRepeated { get; set; }

    /// <summary>The leases that were found, and that other processes granted.</summary>
    public RestoredLease[] Others { get; set; } = [];
}
