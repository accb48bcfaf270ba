namespace LockActors.Engine;

/// <summary>The revokes that only the lease store can carry out: of another process's lease, or of an entry that lasts
/// longer than any lease can.</summary>
internal struct PendingRevokes
{
    private CallsAwaitingStore<CallId> _overlong;

    /// <summary>The revoke whose removal is in flight, and whether it has also ended holders of this machine.</summary>
    private LoadRequest? _inFlight;
    private bool _hasRevokedHere;

    public readonly bool HasOverlong => _overlong.Any;

    public void AddOverlong(CallId call) => _overlong.Add(call);

    public void AnswerOverlong(AnswerKind kind, Decision decision)
    {
        foreach (var call in _overlong.Take(all: true))
        {
            decision.Reply(call, kind);
        }
    }

    /// <summary>Creates the store call that removes the leases which a load has found.</summary>
    /// <param name="own">This machine's lease, which the machine ends and reports itself.</param>
    public StoreEffect Start(LoadRequest revoke, RestoredLease found, Lease own)
    {
        revoke.Others = Array.FindAll(revoke.Others, lease => !own.IsStoredAs(lease.Lease));
        _inFlight = revoke;
        _hasRevokedHere = own.IsHeld;
        return new()
        {
            Verb = StoreVerb.Remove,
            Lease = found.Lease,
            Token = found.Token,
            Ttl = found.Left,
            OldLeftAtMost = Never,
            WithOthers = true,
        };
    }

    /// <summary>Answers the revoke in flight, if there is one.</summary>
    /// <returns>The leases of other processes that it has ended.</returns>
    public RestoredLease[] Finish(AnswerKind kind, Decision decision, Moment now)
    {
        if (_inFlight is not { } revoke)
        {
            return [];
        }

        _inFlight = null;
        var revoked = kind == AnswerKind.Revoked ? revoke.Others : [];
        foreach (var lease in revoked)
        {
            decision.NoteRevoked(lease, revoke.Note, now);
        }

        decision.Reply(revoke.Call, _hasRevokedHere && kind == AnswerKind.NotHeld ? AnswerKind.Revoked : kind);
        return revoked;
    }
}
