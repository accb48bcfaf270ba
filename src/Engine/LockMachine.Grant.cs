using LockActors.Monitoring;

namespace LockActors.Engine;

/// <summary>How requests become holders: by a lease that the store takes for them, or by the one that it has.</summary>
public sealed partial class LockMachine
{
    private void StartPlacing(Waiter placing)
    {
        Invariant.Require(!_lease.IsHeld && _placing is null && _staleLeases.Count <= 1);
        if (_tokens.AreUsedUp)
        {
            var why = $"key has no fencing token left: the last one is {Fence}, the highest is {FencingToken.Highest}.";
            Reject(placing, new("key", why), Fence);
            return;
        }

        _placing = placing;
        PlanKeeping(placing);

        // No try passes a waiter that the store refuses.
        _refusable = new(_queue.LastNumber, placing.NoWait ? placing.Request : null);
        var token = _tokens.NextBlock(placing, At);
        Start(Purpose.Grant, placing.Placing(token, _staleLeases.First, Ended?.LastGivenUp ?? default, _limits, Now));
    }

    private Waiter TakePlacing()
    {
        var placing = _placing;
        _placing = null;
        Invariant.Require(placing is not null);
        return placing;
    }

    private void Grant(Waiter winner, in StoreEffect effect)
    {
        Invariant.Require(!_lease.IsHeld && winner.Lease == effect.Lease);
        EndUnseen();
        _staleLeases.Clear(effect.Old);
        _tokens.RaiseTo(effect.Fence.Value);
        _pause.OnGranted();
        winner.MayBePlaced = winner.CancelledWhilePlacing;
        if (!winner.CancelledWhilePlacing)
        {
            _lease = new(effect, _store.Since, Now);
            _lease.Origin = winner.Request.IsInProcess ? LeaseOrigin.GrantedInProcess : LeaseOrigin.Granted;
            BeginKeeping(winner);
            _holders.Begin(winner.Request.Mode, reserved: SharesReaders ? winner.Request.Permits : null);
            var holder = Admit(winner, _store.Since);
            TellLeaseTime(holder);
            AnswerHeld(winner, holder);
            AdmitSameScope();
        }

        Discard(winner);
    }

    private void RefusePlacing(Waiter placing, in StoreEffect effect, in StoreRefusal refusal)
    {
        _placesUnseen = false;
        if (refusal.Kind != StoreRefusalKind.HeldByOther)
        {
            EndUnseen();
        }

        switch (refusal.Kind)
        {
            case var _ when placing.CancelledWhilePlacing:
                placing.Return();
                break;
            case var _ when AwaitsRestore:
                // Something stands there: the request waits until it is known what.
                ReturnToQueue(placing);
                break;
            case StoreRefusalKind.FenceTooLow:
                _tokens.RaiseTo(refusal.Fence.Value);
                PlaceAgain(placing);
                break;
            case StoreRefusalKind.OtherLimit when !placing.HasMetOtherLimit:
                // Its call stays open for the second answer.
                _pause.InDoubtUntil = Now + _staleLeases.Linger + Backoff.First;
                placing.HasMetOtherLimit = true;
                placing.HoldUntil = placing.NoWait ? Never : _pause.InDoubtUntil + Backoff.Last;
                ReturnToQueue(placing);
                break;
            case StoreRefusalKind.OtherLimit:
                Refuse(placing, OtherLimit(refusal.Fence.Value, placing.Request));
                break;
            case StoreRefusalKind.Absent:
                Invariant.Require(effect.Verb == StoreVerb.Replace);
                _staleLeases.Clear(effect.Old);
                PlaceAgain(placing);
                break;
            case var _ when _limits.IsOverlong(refusal.HeldFor) && Ended is { LastLease: { IsNone: false } last }
                && (effect.Old != last || effect.OldLeftAtMost != Never):
                // It may be the last lease that ended here, in a store whose clock went back.
                _staleLeases.Clear(effect.Old);
                _staleLeases.Add(new(last, Now + _limits.MaxTtl, Guarded: false, Ended.LastEpoch));
                PlaceAgain(placing);
                break;
            case var _ when placing.NextTry(refusal.Tag, Now) is { } again:
                _pause.InDoubtUntil = again;
                ReturnToQueue(placing);
                break;
            default:
                _staleLeases.Clear(effect.Old);
                _pause.ForOutside(refusal.HeldFor, _limits, Now);
                RefuseTries();
                PutBack(placing, AnswerKind.Busy);
                break;
        }
    }

    /// <summary>Places the request in another way, unless something must be removed first.</summary>
    private void PlaceAgain(Waiter placing)
    {
        if (_staleLeases.Count <= 1)
        {
            StartPlacing(placing);
        }
        else
        {
            PutBack(placing, AnswerKind.Busy);
        }
    }

    /// <summary>The request was not placed: it goes back to its place in the queue, or is told so if it does not
    /// wait.</summary>
    private void PutBack(Waiter placing, AnswerKind toNoWait)
    {
        if (placing.CancelledWhilePlacing)
        {
            Discard(placing);
        }
        else if (placing.NoWait)
        {
            Dismiss(placing, toNoWait);
        }
        else
        {
            placing.HasQueued = true;
            ReturnToQueue(placing);
        }
    }

    private void ReturnToQueue(Waiter placing)
    {
        _queue.Add(placing);
        placing.LiveUntil = Earlier(placing.LiveUntil, Now + _limits.LivenessWindow);
        _queue.NoteDue(placing);
        if (!placing.Call.IsNone && placing.HoldUntil <= Now && placing.WaitUntil > Now)
        {
            ExpectPoll(placing);
        }
    }

    /// <summary>Whether a request may hold the lock beside its holders: no other one waits, or its scope holds the lock
    /// already, and would wait for itself.</summary>
    private bool CanJoin(LockRequest request) => _lease.MayBeJoined && _holders.Fits(request)
        && ((NextWaiter is null && !_holders.IsClosed) || _holders.HasScope(request.ReentrancyScope));

    /// <summary>Admits from the head of the queue all requests that can hold the lock together.</summary>
    private void AdmitTogether()
    {
        while (_lease.MayBeJoined && !_holders.IsClosed && NextWaiter is { } next && _holders.Fits(next.Request))
        {
            _queue.Remove(next);
            Join(next);
        }
    }

    private void Join(Waiter waiter)
    {
        if (_holders.Permits.Limit is > 0 and var limit && limit != waiter.Request.Limit)
        {
            Refuse(waiter, OtherLimit(limit, waiter.Request));
        }
        else
        {
            GiveTime(waiter, Admit(waiter, Now));
        }
    }

    private Holder Admit(Waiter waiter, TimeSpan servedAt)
    {
        var token = _holders.NextToken(ref _lease, ref _tokens, At);
        var holder = _holders.Admit(waiter, _lease, token, Earlier(_lease.Deadline, ConfirmDeadline));
        holder.GrantedAt = Now;
        holder.HasAskedBefore = waiter.HasQueued || servedAt - waiter.Since > LongestSettling;

        // A grant whose caller does not listen may have no holder. Nor may one that asked before: a call of it that a
        // leaving silo held up comes after its client was granted the lock and released it.
        holder.Confirmed = !waiter.Call.IsNone && !(waiter.Request.NeedsConfirm && holder.HasAskedBefore);
        _decision.Note(LockEventKind.Granted, waiter.Request, Now - waiter.Since, token);
        return holder;
    }

    /// <summary>The waiters of the scope that now holds the lock hold it too.</summary>
    private void AdmitSameScope()
    {
        if (_holders.Only is not { Scope.IsNone: false } holder)
        {
            return;
        }

        foreach (var waiter in _queue.All)
        {
            if (waiter.Request.ReentrancyScope == holder.Scope && waiter.Request.Mode == LockMode.Exclusive
                && holder.Count < _limits.MaxHolds)
            {
                _queue.Remove(waiter);
                HoldToo(new(waiter.Call, _lease.Ttl, holder.Lease, waiter.Id, waiter.Caller), holder);
                waiter.Return();
            }
        }
    }

    private void HoldToo(in RenewalRequest asked, Holder holder)
    {
        holder.HoldToo(asked.Request);
        NoteHolder(LockEventKind.Reentered, holder, asked.Request);
        GrantHeld(asked, holder);
    }

    /// <summary>The second request is granted after the store knows of it, or a restart would let the first one's
    /// release free the lock under it.</summary>
    private void GrantHeld(in RenewalRequest asked, Holder holder)
    {
        if (holder.Count > 1 && !_lease.IsReentered)
        {
            _renewals.Add(asked);
        }
        else
        {
            AnswerHeld(asked, holder);
        }
    }
}
