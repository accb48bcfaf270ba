using LockActors.Monitoring;

namespace LockActors.Engine;

/// <summary>A call that needs to know what the lease store has now, since other processes change that too.</summary>
internal sealed class LoadRequest
{
    public CallId Call { get; set; }

    /// <summary>A holder that is not known here: its lease is taken over if the store has it.</summary>
    public LeaseId Holder { get; init; }

    /// <summary>The command to run once the store has answered; null when the caller only wants the result.</summary>
    public Action? Command { get; init; }

    /// <summary>Whether to revoke what is found.</summary>
    public bool Revokes { get; init; }

    /// <summary>The token to revoke; null for any.</summary>
    public FencingToken? Token { get; init; }

    public RevokeNote? Note { get; init; }

    /// <summary>Whether the store lacked the lease that is held here, and was told of it again.</summary>
    public bool IsRepeated { get; set; }

    /// <summary>The leases that were found, and that other processes granted.</summary>
    public RestoredLease[] Others { get; set; } = [];

    /// <summary>Whether the revoke has ended holders here.</summary>
    public bool HasRevokedHere { get; set; }

    /// <summary>The lease of <see cref="Holder"/> among them.</summary>
    public RestoredLease? OfHolder() =>
        Array.Find(Others, lease => lease.Lease.IsOfGroup ? Holder.IsIn(lease.Lease) : Holder == lease.Lease);

    /// <summary>The one of them that lasts longest, if <see cref="Token"/> is one of theirs.</summary>
    public RestoredLease? ToRevoke(FencingToken fence) =>
        Others.MaxBy(static lease => lease.Left) is not { } found || Token < found.Token
        || Token > (found.Lease.IsOfGroup ? fence : new(found.Token.Value + found.TokenBlock - 1)) ? null : found;
}
