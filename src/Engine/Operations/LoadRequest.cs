using LockActors.Monitoring;

namespace LockActors.Engine;

/// <summary>A call that needs the current state of the lease store, which other processes change too.</summary>
internal sealed class LoadRequest
{
    public CallId Call { get; set; }

    /// <summary>The lease id of an unknown holder. The machine adopts its lease if the store has it.</summary>
    public LeaseId Holder { get; init; }

    /// <summary>The hold of <see cref="Holder"/> that the call names, or none.</summary>
    public RequestId Hold { get; init; }

    /// <summary>Whether the call is about a request, which may hold any lease of this service.</summary>
    public bool IsAboutRequest => Command is not null && Holder.IsNone;

    /// <summary>The command to run once the store has answered; null when the caller only wants the result.</summary>
    public Action? Command { get; init; }

    /// <summary>Whether the command runs even if the load fails, as long as its lease is held here.</summary>
    public bool RunsIfLoadFails { get; init; }

    /// <summary>Whether to revoke the lease that is found.</summary>
    public bool Revokes { get; init; }

    /// <summary>The token to revoke; null for any.</summary>
    public FencingToken? Token { get; init; }

    public RevokeNote? Note { get; init; }

    /// <summary>Whether the load is repeated, because the store lacked the local lease and it was rewritten.</summary>
    public bool IsRepeated { get; set; }

    /// <summary>The stored leases that other processes granted.</summary>
    public RestoredLease[] Others { get; set; } = [];

    /// <summary>Finds the caller's stored lease: that of <see cref="Holder"/>, or the one that its request may hold.
    /// </summary>
    public RestoredLease? OfHolder(uint service) => Array.Find(Others, found => found.Lease is var lease
        && (!lease.IsOfGroup || lease.Service == service)
        && (IsAboutRequest || IncludesHolder(found)));

    /// <summary>Whether a stored lease includes <see cref="Holder"/>, also according to its journal.</summary>
    public bool ListsHolder(RestoredLease found) =>
        IncludesHolder(found) && !(found.Lease.IsOfGroup && found.Journal?.Omits(Holder, found.Left) == true);

    /// <summary>Whether a stored lease is that of the caller's scope, and does not list <see cref="Hold"/>.</summary>
    public bool IsHoldMissingFrom(RestoredLease found) =>
        found.Lease == Holder && !found.ReentrancyScope.IsNone
        && ScopeJournal.HoldsOf(found)?.ContainsKey(Hold) == false;

    /// <summary>Whether a stored lease is that of <see cref="Holder"/>, or the shared lease that it has joined.
    /// </summary>
    public bool IncludesHolder(RestoredLease found) =>
        found.Lease.IsOfGroup ? Holder.IsIn(found.Lease) : Holder == found.Lease;

    /// <summary>Finds the lease to revoke: the one in <see cref="Others"/> with the most time left, provided that
    /// <see cref="Token"/> is null or belongs to it.</summary>
    public RestoredLease? ToRevoke(FencingToken fence)
    {
        if (Others.MaxBy(static lease => lease.Left) is not { } found)
        {
            return null;
        }

        var lastToken = found.Lease.IsOfGroup ? fence : new(found.Token.Value + found.TokenBlock - 1);
        return Token < found.Token || Token > lastToken ? null : found;
    }
}
