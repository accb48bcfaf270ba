namespace LockActors.Engine;

/// <summary>Holds whose work is done, and which keep the lock taken until the lease expires (<c>MinHold</c>). The
/// expiry is then reported as a release, and no lock delay follows it. The lease and the store do not change.</summary>
public sealed partial class LockMachine
{
    /// <summary>Marks one hold as done. The mark belongs to the hold, so a renewal in flight does not clear it, and a
    /// later re-entry starts without it.</summary>
    /// <param name="call">The call to answer.</param>
    /// <param name="hold">The request whose work is done, or null for the latest hold.</param>
    internal Decision LetExpire(CallId call, LeaseId lease, RequestId? hold, Moment now)
    {
        Begin(now);
        RunLoaded(call, lease, hold, static (machine, call, lease, hold) => machine.LetExpireHere(call, lease, hold));
        return Finish();
    }

    private void LetExpireHere(CallId call, LeaseId lease, RequestId? hold)
    {
        if (_holders.Find(lease) is not { } holder)
        {
            // The expiry of unknown holders is not reported in any case.
            _decision.Reply(call, IsUnknownHolder(lease) ? AnswerKind.Noted : AnswerKind.NotHeld);
            return;
        }

        // As in a release, the lease id alone proves a hold outside a scope.
        var named = _holders.AreSeveral || holder.Scope.IsNone ? null : hold;
        if (holder.HasOverrun(Now) || (named is { } request && !holder.Has(request) && !holder.MayHaveMoreRequests))
        {
            _decision.Reply(call, AnswerKind.NotHeld);
            return;
        }

        holder.MarkDone(named ?? holder.Newest);
        _decision.Reply(call, AnswerKind.Noted);
    }
}
