namespace LockActors.Engine;

/// <summary>Reconciling memory with the store. <see cref="LeaseComparer"/> names what a reply shows,
/// <see cref="ReplyTable"/> chooses the reaction, and the methods here carry it out.</summary>
public sealed partial class LockMachine
{
    /// <summary>Handles any load but the first.</summary>
    private void Reconcile(RestoredLease[] leases, FencingToken fence)
    {
        var refused = _loader.TakeRefused();
        if (_lease.IsHeld)
        {
            var comparer = new LeaseComparer(_lease, leases, fence, refused)
            {
                Service = Service,
                Store = _store,
                Ended = Ended,
            };
            React(_holders.ShareLease ? comparer.OfShared(Recorder) : comparer.OfExclusive(Scope is not null));
        }
        else if (refused != StoreCallPurpose.None && Array.Find(leases, IsOfThisService) is { } other
            && (RecordsHolders || !other.Lease.IsOfGroup) && IsForeignOrMarkStale(other))
        {
            ReloadLease(other, fence);
        }
        else if (refused == StoreCallPurpose.Remove && Array.Exists(leases, HasScope))
        {
            // The lease that was refused has no hold left, so a waiter may replace it.
            _pause.PollNow();
            BackOffIfRepeated();
        }
        else if (refused == StoreCallPurpose.Grant && leases is [] && _loader.NoteFree(fence))
        {
            _tokens.RaiseTo(fence.Value);
            AllowAnotherLoad();
        }
    }

    /// <summary>Lets the try-acquires load the key after their next refusal too. The lease that was in their way has
    /// ended, and the next one may have room for them. A try that keeps losing such races ends as refused.</summary>
    private void AllowAnotherLoad()
    {
        foreach (var waiter in _queue.Tries.Where(each => Now - each.Since < LockRequest.OverdueAfter))
        {
            waiter.HasLoadedAfterRefusal = waiter.Request is { Mode: LockMode.Exclusive, IsReentrant: false };
        }
    }

    /// <returns>What was done.</returns>
    private Reaction React(in Evidence evidence)
    {
        var reaction = ReplyTable.ReactionTo(evidence, Situation);
        var found = evidence.Found!;
        switch (reaction)
        {
            case Reaction.Rewrite:
                _renewals.RewriteLease();
                break;
            case Reaction.Load:
                _loader.LoadToExplain(
                    evidence.Kind == EvidenceKind.NotVerified ? StoreCallPurpose.Verify : StoreCallPurpose.Renew);
                break;
            case Reaction.TakeToken:
                TakeToken(evidence.Fence);
                break;
            case Reaction.RaiseFence:
                RaiseFence(evidence.Fence);
                break;
            case Reaction.ExpectUnknownHolders:
                _lease.OnFoundLonger(evidence.HeldFor, Now);
                ExpectUnknownHolders(_lease.Deadline);
                break;
            case Reaction.RepeatClaim:
                RepeatClaim(found);
                break;
            case Reaction.RemoveOutdated:
                _staleLeases.Clear(found.Lease);
                _staleLeases.Add(new(found.Lease, Now + _limits.MaxTtl, UnlessExtended: false));
                break;
            case Reaction.ReloadHolds:
                ReloadScope(found, evidence.Fence);
                break;
            case Reaction.Adopt:
                ReloadLease(found.Lease.IsOfGroup || !TryMarkStale(found) ? found : null, evidence.Fence);
                break;
            case Reaction.Forget:
                ForgetSharedLease();
                break;
            case Reaction.End:
                EndMissingLease();
                break;
            case Reaction.EndAndRetry:
                EndAndRetryReentries();
                break;
            case Reaction.Lose:
                LoseLease();
                break;
        }

        return reaction;
    }

    /// <summary>Raises the fencing counter in memory to cover the tokens that the previous owner has issued. Readers
    /// keep the token of their lease, unless a load shows that the lease was written again with a higher one.</summary>
    private void RaiseFence(FencingToken fence)
    {
        _lease.Fence = fence.Value;
        _tokens.RaiseTo(fence.Value);
        if (_lease.IsUnclaimed && _holders.Mode == LockMode.Shared)
        {
            _loader.Requests.Add(new());
        }
    }

    /// <summary>Gives the readers that have not been answered the stored fencing counter as their token.</summary>
    private void TakeToken(FencingToken token)
    {
        _lease.Token = token;
        _lease.Fence = token.Value;
        _tokens.RaiseTo(token.Value);
        foreach (var holder in _holders.Known.Where(holder => !holder.HasValidity && _holders.Mode == LockMode.Shared))
        {
            holder.Token = token;
        }
    }

    /// <summary>Claims a shared lease again, because the store has gone back to before this activation's claim.
    /// </summary>
    private void RepeatClaim(RestoredLease found)
    {
        _lease.Former = found.Lease;
        _holders.Permits.Inherit(found.Permits);
        _renewals.RewriteLease();
        if (Recorder!.OnClaimLost(found.Journal!) || !found.MayHaveEnded)
        {
            // Another activation has written the lease since, and the claim replaces its records of the holders.
            ExpectUnknownHolders(_lease.Deadline);
        }
    }

    private void ExpectUnknownHolders(TimeSpan until)
    {
        _holders.ExpectUnknown(_lease, until);
        ReopenUncertainExpiries();
    }

    /// <summary>Keeps a shared lease until the given time, because another activation may have restored it from memory
    /// that lacks holders or renewals.</summary>
    /// <param name="permits">The permits that were known to be in use before the loss.</param>
    private void ExpectHoldersOfLostLease(TimeSpan until, int permits)
    {
        _holders.Permits.Inherit(permits);
        _lease.OnRestoredElsewhere(Earlier(until - Now, _limits.MaxTtl), Now);
        ExpectUnknownHolders(_lease.Deadline);
        _renewals.RewriteLease();
    }

    /// <summary>Counts the holders that have expired here as unknown, if the journal may lack their renewals.
    /// </summary>
    private void ReopenUncertainExpiries()
    {
        if (Situation.IsOnSilo && !_holders.KnowsLimitedShares)
        {
            Ended?.ReopenExpiredHoldersOf(_lease.Id);
        }
    }

    /// <summary>Continues from the stored holds of a scope, and runs the unanswered calls again.</summary>
    private void ReloadScope(RestoredLease found, FencingToken fence)
    {
        var scope = Scope!;
        var holder = _holders.Only!;
        var (known, stored) = (_lease.Epoch, Epoch.Of(found));
        var promised = _lease.Left(Now);

        // An earlier epoch shows a data loss, even if that has not been reported yet.
        var mustRestore = _lease.MayBeLost || (_lease.IsRestoredHere && known.IsAfter(stored));
        var lacksReentry = _lease.IsReentered && !found.IsReentered;
        if (stored == known)
        {
            BackOffIfRepeated();
        }

        var calls = _renewals.TakeAll();
        var remembered = (holder.Requests, known, _lease.MayBeLost);
        var isHeld = scope.Load(found, holder, holder.MayHaveMoreRequests ? null : remembered, Ended, ConfirmDeadline);
        _lease.OnReloaded(new(found, fence, _limits, _store.Since, At), knowsAllHolds: scope.IsGranter);
        _tokens.RaiseTo(_lease.Fence);
        holder.Token = found.Token;
        if (stored.IsAfter(known))
        {
            holder.Grant.OnServedElsewhere();
        }

        SetValidity(holder, holder.Ttl, _lease.CountedFrom, _lease.Ttl);
        _deferred.SetHoldsLeft(isHeld ? holder.Count : 0);
        if (!isHeld)
        {
            End(holder, EndReason.Released);
        }
        else if (mustRestore)
        {
            _lease.KeepAtLeast(promised, Now);
            _renewals.RewriteLease();
            if (lacksReentry)
            {
                scope.OnReentryLost();
            }
        }

        ApplyEarlyHolderCalls();
        foreach (var call in calls.Where(static call => !call.Holder.IsNone))
        {
            if (isHeld)
            {
                RunAgain(call);
            }
            else
            {
                RunAgainAfterLoad(call);
            }
        }
    }

    /// <summary>Backs off as after a store failure, if a load does not explain a refusal and it is not the first in a
    /// row. The masters of a quorum can differ within one epoch, and the next write repairs that.</summary>
    private void BackOffIfRepeated()
    {
        if (_store.Refusals > 1)
        {
            _store.Retry.Wait(Now);
            _renewals.OnFailed(_decision);
        }
    }

    /// <summary>Ends an unclaimed lease that has left the store. The holders of a recovered one become unknown, so
    /// that their calls ask the store. It may only have expired on a replica that missed a renewal, and the process
    /// that granted it may yet restore it.</summary>
    private void EndMissingLease()
    {
        var uncertain = _lease.IsRestoredHere ? [] : _holders.Known.Select(static holder => holder.Lease).ToArray();
        var calls = ConsultsStore && !_lease.IsRestoredHere && !_holders.ShareLease ? _renewals.TakeAll() : [];
        EndAll(EndReason.Lost);
        Array.ForEach(uncertain, Outcomes.Reopen);
        foreach (var call in calls)
        {
            RunAgainAfterLoad(call);
        }
    }

    private void ForgetSharedLease()
    {
        foreach (var holder in _holders.Known.Where(_ => _lease.HasRunOut(Now)))
        {
            PresumeExpiry(holder);
        }

        ReloadLease(null, default);
    }

    /// <summary>Ends an exclusive lease that another instance has ended. A scope that was re-entering it had released
    /// it, so its request is a new one, and gets a new token.</summary>
    private void EndAndRetryReentries()
    {
        var holder = _holders.Only!;
        var (reentries, hadRenewal) = _renewals.OnLeaseEndedElsewhere(holder, _decision);
        MarkWaitersRerouted();

        // A holder that still renews has lost its lock, and that is reported here.
        RemoveHolder(holder, EndReason.Lost, isReportedElsewhere: !hadRenewal);
        EndLease(EndReason.Lost);
        foreach (var each in reentries)
        {
            RunAgain(each);
        }
    }

    /// <summary>Replaces what is known here with the stored lease, if any, and runs the unanswered calls again.
    /// </summary>
    private void ReloadLease(RestoredLease? found, FencingToken fence)
    {
        UndoJoins(isFailure: false);
        var calls = _renewals.TakeAll();
        var granted = Array.FindAll(calls, each => _holders.Find(each.Holder) is { HasValidity: true });
        var claimedAs = _lease is { IsUnclaimed: true, Id.IsOfGroup: true } && found is { Lease.IsOfGroup: true }
            ? _lease.Id
            : default;
        var known = _lease;
        var permits = _holders.PermitsInUse;
        ForgetLease();
        // The activation that has changed or ended the lease may have served a waiter since its last poll here.
        MarkWaitersRerouted();

        // The holds of a superseded lease would get its old token. It blocks the key like the lease of another client.
        if (found is not null && !_tokens.IsSuperseded(found))
        {
            _pause.OnOutsideEnded();
            Adopt(known.WithTokenOfReaders(found), fence, _store.Since);
            if (known.MayBeLost && known.Deadline > Now && _holders.ShareLease)
            {
                ExpectHoldersOfLostLease(known.Deadline, permits);
            }
            else if (known.HasUndone(found))
            {
                KeepReturnedUpgrade(known.Deadline, known.MayBeLost);
            }
            else if (known.IsRestoredHere && _holders is { Unknown: not null, LacksOnlyReaders: false })
            {
                // A former owner may have restored the lease, and left it to this activation since.
                _lease.On(LeaseEvent.HandedOver);
            }

            // A minority of a quorum may have accepted the last claim.
            _lease.Id = claimedAs.IsNone || claimedAs == found.Lease ? _lease.Id : claimedAs;
            ApplyEarlyHolderCalls();
        }

        // A request that was granted once must not get a second lease.
        foreach (var each in granted.Where(each => !each.Request.IsNone && _holders.Find(each.Request) is null))
        {
            if (each.Reentry is { } acquire && FindHolder(each, isConfirmation: true) is { } unlisted)
            {
                _holders.AssignRequest(unlisted, acquire.Request);
            }
            else
            {
                NoteEnded(each.Request, default, EndReason.Lost);
            }
        }

        foreach (var each in calls.Where(static each => !each.Holder.IsNone))
        {
            RunAgain(each);
        }
    }

    private void RunAgain(in RenewalRequest call)
    {
        if (call.Reentry is { } acquire)
        {
            var request = acquire.Request with { Caller = call.Caller ?? acquire.Request.Caller };
            AcquireLoaded(call.Call, acquire with { Request = request });
        }
        else
        {
            RenewHere(call);
        }
    }
}
