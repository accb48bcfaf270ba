using LockActors.Monitoring;

namespace LockActors.Engine;

/// <summary>Granting. A request becomes a holder when the store accepts its lease, or when it joins the current
/// lease.</summary>
public sealed partial class LockMachine
{
    /// <summary>Whether holders may join now. While they cannot be recorded, waiters keep their queue positions.
    /// </summary>
    private bool AdmitsHolders => _lease.MayBeJoined && !FailsToRecordHolders && !AwaitsBatch;

    private bool FailsToRecordHolders => _store.IsFailing && HasUnwrittenHolders;

    private void StartGranting(Waiter granting)
    {
        Invariant.Require(!_lease.IsHeld && _granting is null && _staleLeases.AllowGrant);
        if (_tokens.AreUsedUp)
        {
            var why = $"key has no fencing token left: the last one is {Fence}, the highest is {FencingToken.Highest}.";
            Reject(granting, new("key", why), Fence);
            return;
        }

        _granting = granting;
        granting.MayCache = LeaseCacheState.IsAskedBy(granting.Request) && NextWaiter is null
            && Caching.TryAllow(granting, Address, _limits, Now);

        // If the store refuses a waiter, it refuses every try-acquire behind it as well.
        _refusable = new(_queue.LastNumber, granting.NoWait ? granting.Request : null);
        var followers = PlanFollowers(granting);
        var tokens = granting.Request.Mode switch
        {
            LockMode.Exclusive => granting.Request.TokenBlock,
            LockMode.Semaphore => 1 + (followers?.Count ?? 0),
            _ => 1,
        };
        var token = _tokens.NextBlock(granting, tokens, At);
        var write = Lease.Write(granting, token, _staleLeases.First, ReturnedLease, _limits, Now);
        if (RecordsHolders && write.Lease.IsOfGroup)
        {
            PlanValidity(granting);
            write = write with { Journal = (_recorder ??= new()).Begin(granting, write, Now) };
        }
        else if (RecordsHolders && granting.Request.IsReentrant)
        {
            granting.IsListedAsUnconfirmed |= granting.ConfirmsItsHold(_limits, Now) && IsProvisional(granting, Now);
            var state = granting.IsListedAsUnconfirmed ? HoldState.Unconfirmed : HoldState.Held;
            write = write with { Journal = ScopeJournal.Write([(granting.Id, state)], write, Now) };
        }

        Start(StoreCallPurpose.Grant, followers is null ? write : WithFollowers(write, followers));
    }

    private static bool HasAskedBefore(Waiter waiter, TimeSpan servedAt) =>
        waiter.HasQueued || waiter.Request.IsOverdue || servedAt - waiter.Since > LongestSettling;

    /// <summary>Whether a grant needs a confirmation, because its caller may never get it: no call is open, or the call
    /// is so late that its request may have been served elsewhere.</summary>
    private bool IsProvisional(Waiter waiter, TimeSpan servedAt) => !waiter.HasOpenCall
        || (waiter.Request.NeedsConfirm && HasAskedBefore(waiter, servedAt))
        || waiter.IsListedAsUnconfirmed
        || waiter.IsAnswerOverdue(Now);

    /// <summary>Records a shared grant only for the confirm window if its caller may have been served elsewhere. An
    /// activation that loads the journal would otherwise keep the unconfirmed grant for its whole TTL. Other grants
    /// are recorded in full, so that their confirmation needs no write.</summary>
    /// <param name="staysQueued">Whether the waiter stays in the queue during the write, so that its call may end.
    /// </param>
    private void PlanValidity(Waiter waiter, bool staysQueued = false)
    {
        var mayBePushed = !waiter.HasOpenCall || (staysQueued && !waiter.NoWait);
        if (RecordsHolders && waiter.Request.NeedsConfirm && waiter.MayBeServedElsewhere(_limits, Now)
            && (mayBePushed || HasAskedBefore(waiter, Now)))
        {
            waiter.FirstValidity = Earlier(waiter.FirstValidity, waiter.Delay.ConfirmWindow(_limits, Now));
        }
    }

    private Waiter TakeGranting()
    {
        var granting = _granting;
        _granting = null;
        Invariant.Require(granting is not null);
        return granting;
    }

    /// <param name="asked">The write that the store has made.</param>
    /// <param name="reply">What the store gave. A lease that joins others may get other tokens than it proposed.
    /// </param>
    private void Grant(Waiter winner, in StoreEffect asked, in StoreAllocation reply)
    {
        var effect = reply.HasJoined ? asked with { Token = reply.Joined, Fence = reply.Fence } : asked;
        Invariant.Require(!_lease.IsHeld && winner.Lease == effect.Lease);
        SkipFirstLoad();
        _staleLeases.Clear(effect.Old);
        OnRemoved(effect.Old);
        _abandoned.OnGranted();
        _tokens.RaiseTo(effect.Fence.Value);
        _pause.OnGranted();
        Turn?.OnGranted(Now);
        winner.MayBeStored = winner.CancelledWhileGranting;
        if (winner.CancelledWhileGranting)
        {
            Discard(winner);
            return;
        }

        var holder = BeginLease(winner, effect, reply.PermitsOf(asked), reply.TokensOf(asked));
        var validity = Earlier(effect.Ttl, winner.FirstValidity);
        holder.RecordedUntil = _store.Since + validity;
        if (RecordsHolders && _holders.Mode == LockMode.Semaphore && holder.Token != asked.Token)
        {
            // The journal must have the token that the holder is told. Redis and the lease file correct it by
            // themselves, but an application's own store need not.
            ExtendValidity(winner, holder);
            CompleteBatch(asked, reply);
            return;
        }

        SetWrittenValidity(holder, effect.Ttl, validity);

        // The answer must know of the scope's provisional holds, which a confirmation of the lease would confirm.
        AdmitSameScope();
        AnswerHeld(winner, holder);
        CompleteBatch(asked, reply);
        Discard(winner);
    }

    /// <summary>Creates the lease that the store has accepted, and its first holder.</summary>
    /// <param name="permits">The permits that the store has reserved.</param>
    /// <param name="tokens">The fencing tokens that it has reserved for them.</param>
    private Holder BeginLease(Waiter winner, in StoreEffect written, int permits, int tokens)
    {
        _lease = new(written, isPrivate: winner.Request.IsInProcess, _store.Since, Now);
        if (winner.MayCache && NextWaiter is null && !_caching!.Yields(Now))
        {
            _caching.Begin(winner.Request.Keeper ?? winner.Caller, Now, hasThirdPartyClients: IsDurable);
        }

        _holders.Begin(winner.Request.Mode, SharesReaders ? permits : null, tokens);
        _holders.Permits.CheckedLimit = written.Limit;
        var holder = Admit(winner, _store.Since);
        OnLeaseWritten(written);
        if (holder.Grant.IsProvisional && (winner.IsListedAsUnconfirmed || winner.ConfirmsItsHold(_limits, Now)))
        {
            Scope?.AwaitConfirmation(winner.Id, ConfirmDeadlineFor(winner.Delay));
            if (!winner.Request.AlwaysConfirms)
            {
                // During the write, the request has moved to a server that does not confirm for it, so the next
                // renewal must correct the journal.
                Scope?.Confirm(winner.Id);
            }
        }

        return holder;
    }

    private void OnLeaseWritten(in StoreEffect grant)
    {
        _tokens.OnStored(grant.Token);
        _scope = ConsultsStore && !_lease.Scope.IsNone
            ? ScopeRecorder.OfGrant(grant, hasJournal: RecordsHolders)
            : null;
    }

    private void OnGrantRefused(Waiter granting, in StoreEffect effect, in StoreRefusal refusal)
    {
        _loader.RequireLoadBeforeWrite();
        if (refusal.Kind != StoreRefusalKind.HeldByOther)
        {
            SkipFirstLoad();
        }

        if (granting.CancelledWhileGranting)
        {
            granting.Return();
            return;
        }

        if (AwaitsRestore)
        {
            // The store has an entry. The request waits for the load that identifies it.
            ReturnToQueue(granting);
            return;
        }

        switch (refusal.Kind)
        {
            case StoreRefusalKind.FenceTooLow:
                _tokens.RaiseTo(refusal.Fence.Value);
                RetryGranting(granting);
                break;
            case StoreRefusalKind.Absent:
                Invariant.Require(effect.Verb == StoreVerb.Replace);
                _staleLeases.Clear(effect.Old);
                RetryGranting(granting);
                break;
            case StoreRefusalKind.OtherLimit:
                OnGrantMetOtherLimit(granting, refusal.Limit);
                break;
            default:
                OnGrantMetLease(granting, effect, refusal);
                break;
        }
    }

    private void OnGrantMetOtherLimit(Waiter granting, long limit)
    {
        if (!TryOutwaitDeferredRemoval(granting))
        {
            Refuse(granting, OtherLimit(limit, granting.Request));
        }
    }

    /// <summary>Handles a grant that a stored lease has refused. The request waits for that lease, unless it may hold,
    /// join, replace or recall it.</summary>
    private void OnGrantMetLease(Waiter granting, in StoreEffect effect, in StoreRefusal refusal)
    {
        _presumedExpiries = null;

        // Another activation may have claimed the replaced lease, and still list the holders that have ended here.
        var mayBeClaimed = MayHaveOtherHolders(effect.Old);
        var mayHaveRoom = mayBeClaimed || MayJoinLeaseOfOwnService(refusal) || MayHaveMetOwnWrite(effect, refusal);
        if ((mayHaveRoom && !granting.HasLoadedAfterRefusal) || MustLoadToRefuse(granting) || HasWaiterThatMayHold)
        {
            LoadAfterRefusal(granting);
        }
        else if (MayHaveMetLastLease(effect, refusal))
        {
            ReplaceLastLease(granting, effect, Ended!);
        }
        else if (granting.NextTry(refusal.Tag, Now) is { } afterRecall)
        {
            _pause.InDoubtUntil = afterRecall;
            ReturnToQueue(granting);
        }
        else
        {
            WaitForOutsideHolder(granting, effect, refusal.HeldFor);
            if (mayBeClaimed)
            {
                _loader.LoadToExplain(StoreCallPurpose.Remove);
            }
        }
    }

    /// <summary>Whether the stored lease is a shared one of this service, whose holders a load would find in its
    /// journal.</summary>
    private bool MayJoinLeaseOfOwnService(in StoreRefusal refusal) =>
        HasJournaledHolders && refusal.HasMetLeaseOf(Service);

    /// <summary>Whether the stored lease may be an abandoned write, or another activation's exclusive grant for the
    /// same request. Once a load has shown that a third party holds the key, further try-acquires need none.</summary>
    private bool MayHaveMetOwnWrite(in StoreEffect refused, in StoreRefusal refusal) =>
        ConsultsStore && !_limits.IsOverlong(refusal.HeldFor)
        && (_abandoned.MayBeStored
            || (!refused.Lease.IsOfGroup && _pause.Outside is null
                && MustAskStore(Assertion.RefusedRequestHoldsNothing)));

    /// <summary>Whether the stored lease may be the last one that ended here, because it lasts longer than any can.
    /// </summary>
    private bool MayHaveMetLastLease(in StoreEffect refused, in StoreRefusal refusal) =>
        _limits.IsOverlong(refusal.HeldFor) && Ended?.MayHaveBlocked(refused) == true;

    private bool HasWaiterThatMayHold => RecordsHolders && _queue.All.Any(MustLoadToRefuse);

    /// <summary>Whether the lease that has refused a grant may be the waiter's own, or that of its scope.</summary>
    private bool MustLoadToRefuse(Waiter waiter) =>
        !waiter.HasLoadedAfterRefusal && (MustLoadToRefuse(waiter.Request) || (RecordsHolders && !waiter.NoWait));

    private void LoadAfterRefusal(Waiter granting)
    {
        granting.HasLoadedAfterRefusal = true;
        foreach (var waiter in _queue.All.Where(MustLoadToRefuse))
        {
            waiter.HasLoadedAfterRefusal = true;
        }

        _loader.LoadToExplain(StoreCallPurpose.Grant);
        ReturnToQueue(granting);
    }

    /// <summary>Replaces the last lease that ended here, which is still stored if the store's clock went back.
    /// </summary>
    private void ReplaceLastLease(Waiter granting, in StoreEffect refused, EndedRequests ended)
    {
        _staleLeases.Clear(refused.Old);
        _staleLeases.Add(new(ended.LastLease, Now + _limits.MaxTtl, UnlessExtended: false, ended.LastEpoch));
        RetryGranting(granting);
    }

    private void WaitForOutsideHolder(Waiter granting, in StoreEffect refused, TimeSpan heldFor)
    {
        _staleLeases.Clear(refused.Old);
        _pause.PauseForOutsideHolder(heldFor, _limits, Now);
        _holders.Permits.AreScarce |= SharesReaders && refused.Lease.IsOfSemaphore;
        RefuseTries();
        RequeueOrDismiss(granting, AnswerKind.Busy);
    }

    /// <summary>Writes the request's lease again, unless a stale lease must be removed first.</summary>
    private void RetryGranting(Waiter granting)
    {
        if (_staleLeases.AllowGrant)
        {
            StartGranting(granting);
        }
        else
        {
            granting.HasQueued |= !granting.NoWait;
            ReturnToQueue(granting);
        }
    }

    /// <summary>Handles a request whose lease was not written. It returns to its queue position, or gets
    /// <paramref name="toNoWait"/> if it is a try-acquire.</summary>
    private void RequeueOrDismiss(Waiter granting, AnswerKind toNoWait)
    {
        if (granting.CancelledWhileGranting)
        {
            Discard(granting);
        }
        else if (granting.NoWait)
        {
            Dismiss(granting, toNoWait);
        }
        else
        {
            granting.HasQueued = true;
            ReturnToQueue(granting);
        }
    }

    private void ReturnToQueue(Waiter granting)
    {
        if (_draining && granting.NoWait)
        {
            Dismiss(granting, AnswerKind.Unavailable);
            return;
        }

        _queue.Add(granting);
        NoteIfNested(granting);
        granting.LiveUntil = Earlier(granting.LiveUntil, Now + _limits.LivenessWindow);
        _queue.NoteDue(granting);
        if (granting.IsLongPollOver(Now))
        {
            ExpectPoll(granting);
        }
    }

    /// <summary>Whether a request may join the current holders. It must not pass a waiter, unless its scope already
    /// holds the lock and would deadlock with itself.</summary>
    private bool CanJoin(LockRequest request) => AdmitsHolders && _holders.Fits(request)
        && ((NextWaiter is null && !_holders.IsClosed) || _holders.HasScope(request.ReentrancyScope));

    /// <summary>Admits from the head of the queue all requests that can hold the lock together.</summary>
    private void AdmitTogether()
    {
        while (AdmitsHolders && NextWaiter is { } next && _holders.AreOpenTo(next.Request))
        {
            _queue.Remove(next);
            Join(next);
        }

        if (_queue.MayHaveNested && AdmitsHolders && _holders.ShareLease && (!_holders.IsClosed || NextPollAt <= Now))
        {
            AdmitNested();
        }
    }

    /// <summary>Admits the waiters whose scope already shares the lock. They were queued while no holder could join, or
    /// before the holders were loaded, and the waiters ahead of them may be waiting for that scope.</summary>
    private void AdmitNested()
    {
        _queue.MayHaveNested = false;
        var scopes = _holders.Known.Select(static holder => holder.Scope).ToHashSet();
        foreach (var waiter in _queue.All.Where(each => !each.Request.ReentrancyScope.IsNone && !each.IsDisconnected))
        {
            if (!_draining && scopes.Contains(waiter.Request.ReentrancyScope) && _holders.Fits(waiter.Request))
            {
                _queue.Remove(waiter);
                Join(waiter);
            }
        }
    }

    private void Join(Waiter waiter)
    {
        if (!_holders.Limits.Accept(waiter.Request))
        {
            Refuse(waiter, OtherLimit(_holders.Limits.Fixed, waiter.Request));
            return;
        }

        if (_holders.Find(waiter.IdIn(_lease.Id)) is { } identified)
        {
            // It has confirmed a provisional grant that was undone since, and was treated as an unknown holder.
            _holders.AssignRequest(identified, waiter.Request);
            ServeAsHolder(waiter, identified);
            return;
        }

        var holder = Admit(waiter, Now);
        var asked = new RenewalRequest(waiter.Call, waiter.Request.Ttl, holder.Lease, waiter.Id, waiter.Caller);
        if (waiter.Request is { Mode: LockMode.Shared, IsOverdue: false })
        {
            // The calls that a pause has held up arrive at once, whatever their rate was.
            Recorder?.OnReaderJoined(Now);
        }

        PlanValidity(waiter);
        if (waiter.FirstValidity == asked.Ttl && TryAnswerWithoutWrite(asked, holder))
        {
            Discard(waiter);
        }
        else
        {
            _renewals.Add(asked with { Joining = waiter });
            RemoveFailedWrite(waiter);
        }
    }

    /// <summary>Answers a new holder from the remaining time of the lease. If the store records holders, that is
    /// allowed only for a reader of a hot lock.</summary>
    private bool TryAnswerWithoutWrite(in RenewalRequest asked, Holder holder)
    {
        if (Recorder?.Defers(holder.Lease) == false || !TryExtendValidity(asked))
        {
            return false;
        }

        if (Recorder is { } recorder)
        {
            holder.RecordedUntil = Now + holder.ValidFor;
            holder.IsUnrecorded = true;
            recorder.OnChanged(holder);
        }

        return true;
    }

    /// <summary>Turns the new holders that still wait for their write back into waiters, at their queue positions.
    /// </summary>
    /// <param name="isFailure">Whether the store has failed, so that a try-acquire ends.</param>
    private void UndoJoins(bool isFailure)
    {
        foreach (var call in _renewals.TakeJoins(_holders))
        {
            if (call is { Joining: null, Reentry: null })
            {
                // Its caller has the lease id, so another activation may have found the write and granted it.
                RenewLoaded(call);
                continue;
            }

            if (call.Joining is not { } waiter)
            {
                RunAgain(call);
                continue;
            }

            var holder = _holders.Find(call.Holder)!;
            Recorder?.OnEnded(holder, EndReason.Dropped);
            _holders.Remove(holder);
            if (isFailure)
            {
                RequeueOrDismiss(waiter, AnswerKind.Unavailable);
            }
            else
            {
                ReturnToQueue(waiter);
            }
        }
    }

    private Holder Admit(Waiter waiter, TimeSpan servedAt)
    {
        var token = _holders.NextToken(ref _lease, ref _tokens, At);
        var deadline = Earlier(_lease.Deadline, ConfirmDeadlineFor(waiter.Delay));
        var grant = GrantState.For(waiter, IsProvisional(waiter, servedAt), deadline);
        var holder = _holders.Admit(waiter, _lease, token, grant);
        holder.GrantedAt = Now;
        holder.IsGrantedHere = true;
        holder.IsWithinLimits = _limits.Allows(waiter.Request.Ttl);
        holder.HasAskedBefore = HasAskedBefore(waiter, servedAt);
        _presumedExpiries?.Confirm(_decision, Now);
        _presumedExpiries = null;
        _decision.Note(LockEventKind.Granted, waiter.Request, Now - waiter.Since, token);
        return holder;
    }

    /// <summary>Grants the lock to the waiters that share the holder's re-entrancy scope. One that has disconnected
    /// must call again first, because the holder's confirmation would confirm its hold too.</summary>
    private void AdmitSameScope()
    {
        if (_holders.Only is not { Scope.IsNone: false } holder)
        {
            _queue.MayHaveNested = _holders.ShareLease && _queue.Count > 0;
            return;
        }

        foreach (var waiter in _queue.All)
        {
            if (Scope?.HasEnded(waiter.Id) == true)
            {
                Leave(waiter, AnswerKind.Ended, EndReason.Released);
            }
            else if (!waiter.IsDisconnected && waiter.Reenters(holder.Scope) && holder.Count < _limits.MaxHolds
                && MayAddHold(waiter.Request))
            {
                _queue.Remove(waiter);
                var to = new RenewalRequest(waiter.Call, default, Caller: waiter.Caller);
                AddHold(to, new(waiter), waiter.ConfirmsItsHold(_limits, Now) && IsProvisional(waiter, Now));
                Discard(waiter);
            }
        }
    }

    /// <param name="to">The call to answer, or the caller to notify.</param>
    private void AddHold(in RenewalRequest to, in PostponedAcquire acquire, bool isProvisional)
    {
        var holder = _holders.Only!;
        var request = acquire.Request;
        holder.AddHold(request.Id);
        Scope?.OnReentered(request.Id);
        if (isProvisional && request.AlwaysConfirms)
        {
            Scope?.AwaitConfirmation(request.Id, ConfirmDeadlineFor(acquire.Delay));
        }

        NoteHolder(LockEventKind.Reentered, holder, request.Id);
        var asked = new RenewalRequest(to.Call, TtlFor(request, holder), holder.Lease, request.Id, to.Caller);
        GrantHeld(asked with { Reentry = acquire }, holder, mayBeOutdated: true);
    }

    /// <summary>Grants a hold on the current lease, once the store has what it must know of that hold. Otherwise a
    /// release at another activation would free the lock under it.</summary>
    /// <param name="mayBeOutdated">Whether the lease was not granted just now, so that it may have ended elsewhere.
    /// </param>
    private void GrantHeld(in RenewalRequest asked, Holder holder, bool mayBeOutdated)
    {
        var isFirstReentry = holder.Count > 1 && !_lease.IsReentered;
        var mustCheck = MustAskStore(Assertion.HolderIsUnchanged) || _holders.IsClosed
            || (ConsultsStore && Now >= _lease.CountedFrom + PollInterval);
        if (isFirstReentry || HasUnwrittenHolders || (mayBeOutdated && mustCheck))
        {
            _renewals.Add(asked);
        }
        else
        {
            AnswerHeld(asked, holder);
        }
    }

    /// <summary>Answers a repeated acquire with its existing grant, marked as provisional. The store is checked when
    /// the caller confirms it.</summary>
    private void GrantProvisionally(in RenewalRequest asked, Holder holder)
    {
        var delay = asked.Reentry?.Delay ?? holder.Grant.Delay;
        if (delay.IsSlow)
        {
            RestartConfirmWindow(asked.Request, holder, delay);
        }

        if (!holder.HasValidity || Scope?.HasUnwritten == true || (delay.IsSlow && holder.Grant.HasShortRecord))
        {
            _renewals.Add(asked with { ConfirmWindow = RecordsHolders ? delay.ConfirmWindow(_limits, Now) : null });
            return;
        }

        holder.Ttl = asked.Ttl;
        AnswerHeld(asked, holder, isProvisional: true);
    }

    /// <summary>Counts the confirm window of a provisional grant from now. A slow caller that learns of its grant only
    /// from a repeated call has used up the window for that call.</summary>
    private void RestartConfirmWindow(RequestId request, Holder holder, CallerDelay delay)
    {
        holder.Grant.RestartConfirmWindow(delay, ConfirmDeadlineFor(delay));
        if (Scope?.IsUnconfirmed(request) == true)
        {
            Scope.AwaitConfirmation(request, ConfirmDeadlineFor(delay));
        }
    }
}
