namespace LockActors.Engine;

/// <summary>A holder that is done, and keeps the lock taken until its lease expires (<c>MinHold</c>). This changes how
/// the end is reported, and that no lock delay follows it. The lease and the store stay as they are.</summary>
public sealed partial class LockMachine
{
    /// <summary>Marks one hold as done. The mark belongs to the hold, so a renewal that was still on its way does not
    /// undo it, and a scope that re-enters has a hold without it.</summary>
    /// <param name="call">The call to answer.</param>
    /// <param name="lease">The lease.</param>
    /// <param name="hold">The request whose work is over; null for the newest.</param>
    /// <param name="now">The time.</param>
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
            // The expiry of holders that are not known here is not reported anyway.
            _decision.Tell(call, IsUnknownHolder(lease) ? AnswerKind.Noted : AnswerKind.NotHeld);
            return;
        }

        // As in a release, the lease id alone proves a hold outside a scope.
        var named = _holders.AreSeveral || holder.Scope.IsNone ? null : hold;
        if (holder.HasOverrun(Now) || (named is { } request && !holder.Has(request) && !holder.MayHaveMoreRequests))
        {
            _decision.Tell(call, AnswerKind.NotHeld);
            return;
        }

        holder.MarkDone(named ?? holder.Newest);
        _decision.Tell(call, AnswerKind.Noted);
    }
}
