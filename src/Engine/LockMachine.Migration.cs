using LockActors.Monitoring;

namespace LockActors.Engine;

/// <summary>Migration and recovery. The next activation reads the lease and its holders from the store, and gets the
/// waiters from this one, unless it crashed.</summary>
public sealed partial class LockMachine
{
    /// <summary>Whether a restore was refused for another lease, so that it may succeed once that lease is gone.
    /// </summary>
    private bool MayRepeatRestore => _lease.MayBeLost && _store is { HasMetOtherLease: true, Refusals: <= 2 };

    /// <summary>Stops granting, and removes released leases from the store at once. Call it before the process stops or
    /// the key migrates. A held lease stays.</summary>
    /// <param name="now">The time.</param>
    /// <param name="movesOn">Whether another activation will serve the waiters. If so, their open calls are answered
    /// with <see cref="AnswerKind.Queued"/>, otherwise with <see cref="AnswerKind.Unavailable"/>.</param>
    public Decision Drain(Moment now, bool movesOn = false)
    {
        Begin(now);

        // This may be the last chance, so a store that has just failed is tried again at once.
        _draining = true;
        _store.Retry.At = Now;
        _recorder?.Close();
        if (!movesOn && _granting is { CancelledWhileGranting: false })
        {
            Leave(_granting, AnswerKind.Unavailable, EndReason.Dropped);
        }

        foreach (var waiter in _queue.All.Where(static waiter => waiter.HasOpenCall))
        {
            if (movesOn && !waiter.NoWait)
            {
                ExpectPoll(waiter);
            }
            else
            {
                Leave(waiter, AnswerKind.Unavailable, EndReason.Dropped);
            }
        }

        return Finish();
    }

    /// <summary>Exports the state that the next activation cannot read from the lease store. Call it after
    /// <see cref="Drain"/>, as the last command.</summary>
    /// <param name="now">The time.</param>
    public LeftKey Leave(TimeSpan now) =>
        ExportLease(now) with
        {
            Fence = Fence,
            NoGrantFor = _pause.BarredUntil > now ? _pause.BarredUntil - now : default,
            Ended = Ended?.Save() ?? [],
            LastEnded = Ended?.LastLease ?? default,
            Waiting = [.. _queue.All.Prepend(_granting).OfType<Waiter>()
                .Where(waiter => waiter.StillWaits && waiter.WaitUntil > now)
                .Select(waiter => waiter.Request with { WaitedFor = now - waiter.Since, Caller = waiter.Caller })],
        };

    /// <summary>Imports the migration state of the previous activation. If it is called, it must be the first
    /// command.</summary>
    /// <param name="left">The migration state. The caller must then pass each of its waiters to <see cref="Acquire"/>,
    /// in order.</param>
    /// <param name="now">The time. The duration of the migration is not deducted from any lease or wait.</param>
    public Decision TakeOver(LeftKey left, Moment now)
    {
        ArgumentNullException.ThrowIfNull(left);
        Invariant.Require(_granting is null && _queue.Count == 0);
        Invariant.Require(AwaitsRestore || left.Lease is null);
        Begin(now);
        _loader.OnMigrated(left, Now);
        _tokens.RaiseTo(left.Fence.Value);
        _pause.Extend(Now + left.NoGrantFor);
        foreach (var ended in left.Ended)
        {
            Outcomes.Add(ended, Now);
        }

        // An expired lease is not imported: its epoch is unknown, and it may have been renewed elsewhere.
        if (ReasonOf(left.LastEnded).IsReleaseOrRevoke())
        {
            Outcomes.LastLease = left.LastEnded;
        }

        // Migrated waiters arrive in order, so their reported waiting times must not reorder them.
        _queue.OrderUntil = left.Waiting.Count > 0 ? LongAgo : _queue.OrderUntil;
        return Finish();
    }

    private LeftKey ExportLease(TimeSpan now) => IsHeldAt(now)
        ? MigrationState.Of(_lease, _holders, IsLeaseCached ? Cached.Owner : null, now)
        : _loader.Migration?.PassOn(now) ?? new();

    private void Inherit(RestoredLease? lease, FencingToken fence, TimeSpan askedAt)
    {
        Invariant.Require(!_lease.IsHeld && _granting is null && !_store.IsBusy);
        Invariant.Require(AwaitsRestore || _queue.Count == 0);
        Invariant.Require(lease is null || !lease.Request.IsNone);
        var migration = _loader.CompleteFirstLoad();
        _store.Retry.Tries = 0;
        _tokens.RaiseTo(fence.Value);
        _queue.OrderUntil = migration?.Left.Waiting.Count > 0 ? LongAgo : Now + _limits.LivenessWindow;
        var mayBeLost = ConsultsStore && migration?.NeedsRestoring(lease, fence) == true;
        lease ??= migration?.LeaseAt(Now);
        if (lease?.Left > TimeSpan.Zero && !IsOver(lease))
        {
            Adopt(lease, fence, askedAt);
        }

        if (migration?.Left.Lease is { } held && _lease.IsStoredAs(held.Lease))
        {
            migration.Complete(ref _lease, ref _holders, withHolds: Scope is null);
            if (Scope is not null && migration.Left.Holds.Count > 0)
            {
                // The holds were loaded a moment ago, so one of them is left.
                Scope.Load(lease!, _holders.Only!, (migration.Left.Holds, held.TokenBlock), Ended, ConfirmDeadline);
            }

            migration.MarkDoneHolds(_holders.Only);
            NoteExpiredOnTheWay(migration.ReaderRequests, default);
            if (mayBeLost)
            {
                RestoreLease();
            }
            else if (Recorder is not null && !_lease.HasLoadedHolders)
            {
                _renewals.RewriteLease();
            }

            if (migration.Left.Keeper is { } cacheOwner)
            {
                (_caching ??= new()).Begin(cacheOwner, _lease.GrantedAt, IsDurable);
            }
        }
        else if (migration?.Left.Lease is { } endedOnTheWay)
        {
            var requests = migration.Left.Holds.DefaultIfEmpty(endedOnTheWay.Request).Union(migration.ReaderRequests);
            NoteExpiredOnTheWay(requests, endedOnTheWay.Lease);
        }

        ApplyEarlyHolderCalls();
    }

    /// <summary>Ends the requests that held the lock before a migration, and no longer do.</summary>
    /// <param name="lease">Their lease, if it has ended too.</param>
    private void NoteExpiredOnTheWay(IEnumerable<RequestId> requests, LeaseId lease)
    {
        foreach (var request in requests.Where(request => _holders.Find(request) is null))
        {
            NoteEnded(request, lease, EndReason.Expired);
            if (_queue.Find(request) is { } repeated)
            {
                // It was repeated before the load, and must not be granted a second lease.
                Leave(repeated, AnswerKind.Ended, EndReason.Expired);
            }
        }
    }

    /// <summary>Adopts a stored lease as held, until its holder calls or it expires.</summary>
    private void Adopt(RestoredLease lease, FencingToken fence, TimeSpan askedAt)
    {
        _presumedExpiries = null;
        _lease = new(lease, fence, _limits, askedAt, At);
        _tokens.RaiseTo(_lease.Fence);
        if (IsOwnSharedLease(lease))
        {
            _lease.Former = _lease.Id;
            _lease.Id = _lease.Id.OfNextProcess((ushort)At.UnixMicroseconds);
            _holders.Begin(lease.Mode, reserved: SharesReaders ? 0 : null);
            HolderRecovery.Load(lease, ref _lease, ref _holders, Recorder, Ended, Now);
            ReopenUncertainExpiries();
            if (lease.Token < _tokens.LastOfWriter && !lease.Lease.IsOfSemaphore)
            {
                // A standby has restored the lease from outdated memory. Its new readers come after that writer.
                _lease.Token = _tokens.Next(At);
                _lease.Fence = _lease.Token.Value;
            }
        }
        else
        {
            Ended?.Reopen(lease.Lease);
            _holders.Begin(LockMode.Exclusive);
            var holder = _holders.Add(Holder.NamedBy(_lease, _lease.Deadline));
            SetValidityFromLease(holder);
            _scope = HasScope(lease) ? Scope ?? new(lease.Lease) : null;
            if (Scope?.Load(lease, holder, remembered: null, Ended, ConfirmDeadline) == true)
            {
                _deferred.SetHoldsLeft(holder.Count);
            }

            ScopeJournal.MarkDoneHolds(lease, holder);
        }

        if (_holders.Count > 0 && _holders.OldestFirst().First() is var oldest)
        {
            NoteHolder(LockEventKind.Restored, oldest, oldest.Request);
        }
    }

    /// <summary>Compares the lease here with what a load has found. The store decides: if another activation has
    /// changed the holders, this one starts again from theirs.</summary>
    private void Reconcile(RestoredLease[] leases, FencingToken fence)
    {
        var refused = _loader.TakeRefused();
        if (!_lease.IsHeld)
        {
            if (refused != StoreCallPurpose.None && Array.Find(leases, IsOfThisService) is { } other
                && (RecordsHolders || !other.Lease.IsOfGroup) && IsOfAnotherProcess(other))
            {
                StartAgainFrom(other, fence);
            }
            else if (refused == StoreCallPurpose.Remove && Array.Exists(leases, HasScope))
            {
                // The lease that was refused has no hold left, so a waiter may replace it.
                _pause.PollNow();
                BackOffIfRepeated();
            }
        }
        else if (refused == StoreCallPurpose.Renew && leases is [] && MayRepeatRestore)
        {
            _renewals.RewriteLease();
        }
        else if (refused == StoreCallPurpose.Renew && Array.Find(leases, IsOutdatedRestore) is { } outdated)
        {
            _staleLeases.Clear(outdated.Lease);
            _staleLeases.Add(new(outdated.Lease, Now + _limits.MaxTtl, Guarded: false));
        }
        else if (refused == StoreCallPurpose.Renew
            && Array.Find(leases, each => IsUndoneUpgrade(each, fence)) is { } readers)
        {
            StartAgainFrom(readers, fence);
        }
        else if (Scope is not null)
        {
            var found = Array.Find(leases, each => each.Lease == _lease.Id && each.Left > TimeSpan.Zero);
            var isChanged = found?.TokenBlock != _lease.Epoch || found.Token > _lease.Token;
            if (found is not null && (isChanged || refused == StoreCallPurpose.Renew))
            {
                ReloadScope(found, fence);
            }
            else if (refused == StoreCallPurpose.Renew)
            {
                OnLeaseGone(new(StoreRefusalKind.Absent, Fence: fence));
            }
        }
        else if (Recorder is { } recorder)
        {
            var found = Array.Find(leases, each => each.Lease.IsSameGroup(_lease.Id) && each.Left > TimeSpan.Zero);
            if (Array.Find(leases, each => each.Lease.IsIn(_lease.Id) && each.Left > TimeSpan.Zero) is { } upgraded
                && (upgraded.Lease != _lease.Former || refused == StoreCallPurpose.Renew))
            {
                StartAgainFrom(IsOver(upgraded) ? null : upgraded, fence);
            }
            else if (found is not null && recorder.IsChangedElsewhere(found, _lease))
            {
                StartAgainFrom(found, fence);
            }
            else if (found is { Journal: not null } && !_lease.IsStoredAs(found.Lease))
            {
                RepeatClaim(found);
            }
            else if (refused is not (StoreCallPurpose.None or StoreCallPurpose.Remove))
            {
                // A removal was that of another lease, so its refusal says nothing about this one.
                OnSharedLeaseGone(refused, found is null ? fence : default);
            }
        }
        else if (refused == StoreCallPurpose.Renew)
        {
            OnLeaseGone(new(StoreRefusalKind.Absent, Fence: fence));
        }
    }

    /// <summary>Claims a shared lease again, because the store has gone back to before this activation's claim.
    /// </summary>
    private void RepeatClaim(RestoredLease found)
    {
        _lease.Former = found.Lease;
        _renewals.RewriteLease();
        if (_lease.MayBeLost && !found.MayHaveEnded)
        {
            // Another activation has restored the lease, and may renew its holders until the claim arrives.
            ExpectUnknownHolders();
        }
    }

    private void ExpectUnknownHolders()
    {
        _holders.ExpectUnknown(_lease, _lease.Deadline);
        ReopenUncertainExpiries();
    }

    /// <summary>Counts the holders that have expired here as unknown, if the journal may lack their renewals.
    /// </summary>
    private void ReopenUncertainExpiries()
    {
        if (RecordsHolders && !_holders.KnowsLimitedShares)
        {
            Ended?.ReopenExpiredHoldersOf(_lease.Id);
        }
    }

    /// <summary>Whether a standby has restored a lease that ended before the present one, which it keeps out of the
    /// store. If it cannot be removed, the present lease is lost.</summary>
    private bool IsOutdatedRestore(RestoredLease found) =>
        _lease.MayBeLost && _store.Refusals <= 2 && found.Token < _lease.Token
        && (IsReadLockOfWriter(found) || ReasonOf(found.Lease).IsReleaseOrRevoke());

    /// <summary>Whether the activation that wrote this upgrade has undone it, because its caller had left. That raises
    /// the fencing counter to the upgrade's token, which an outdated lease cannot have.</summary>
    private bool IsUndoneUpgrade(RestoredLease found, FencingToken fence) =>
        !_lease.IsGrantedHere && IsReadLockOfWriter(found) && fence >= _lease.Token;

    private bool IsReadLockOfWriter(RestoredLease found) =>
        _holders.Only is not null && IsOwnSharedLease(found) && _lease.Id.IsIn(found.Lease);

    /// <summary>Continues from the stored holds of a scope, and runs the unanswered calls again.</summary>
    private void ReloadScope(RestoredLease found, FencingToken fence)
    {
        var scope = Scope!;
        var holder = _holders.Only!;
        var epoch = _lease.Epoch;
        var promised = _lease.Left(Now);
        var lacksReentry = _lease.IsReentered && !found.IsReentered;
        if (found.TokenBlock == epoch)
        {
            BackOffIfRepeated();
        }

        var calls = _renewals.TakeAll();
        var knownIn = _lease.MayBeLost ? Math.Max(epoch, found.TokenBlock) : epoch;
        var isHeld = scope.Load(
            found, holder, holder.MayHaveMoreRequests ? null : (holder.Requests, knownIn), Ended, ConfirmDeadline);
        _lease.OnReloaded(new(found, fence, _limits, _store.Since, At), knowsAllHolds: scope.IsGranter);
        _tokens.RaiseTo(_lease.Fence);
        holder.Token = found.Token;
        holder.Confirmed |= found.TokenBlock > epoch;
        SetValidity(holder, holder.Ttl, _lease.CountedFrom, _lease.Ttl);
        _deferred.SetHoldsLeft(isHeld ? holder.Count : 0);
        if (!isHeld)
        {
            End(holder, EndReason.Released);
        }
        else if (_lease.MayBeLost)
        {
            _lease.RestoreFor(promised, Now);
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

    /// <summary>Treats a refusal that no change explains as a failure of the store, unless it is the first in a row.
    /// The masters of a quorum can differ within an epoch, which the next write mends.</summary>
    private void BackOffIfRepeated()
    {
        if (_store.Refusals > 1)
        {
            _store.Retry.Wait(Now);
            _renewals.OnFailed(_decision);
        }
    }

    /// <summary>Ends a shared lease that the store no longer has. Grants pause, unless the fencing counter shows that
    /// another activation has served and ended its holders.</summary>
    private void OnSharedLeaseGone(StoreCallPurpose refused, FencingToken fence)
    {
        var hasEndedElsewhere = _lease.IsRecoveredWithHolders
            ? fence >= _lease.Token
            : MayBeTakenOver && !_lease.MayBeLost && fence.Value > _lease.StoredFence;
        if (refused == StoreCallPurpose.Verify || hasEndedElsewhere)
        {
            foreach (var holder in _holders.Known.Where(_ => _lease.HasRunOut(Now)))
            {
                PresumeExpiry(holder);
            }

            StartAgainFrom(null, fence);
        }
        else
        {
            LoseLease();
        }
    }

    /// <summary>Replaces what is known here with the stored lease, if any, and runs the unanswered calls again.
    /// </summary>
    private void StartAgainFrom(RestoredLease? found, FencingToken fence)
    {
        UndoJoins(isFailure: false);
        var calls = _renewals.TakeAll();
        var granted = Array.FindAll(calls, each => _holders.Find(each.Holder) is { HasValidity: true });
        var claimedAs = _lease is { IsUnclaimed: true, Id.IsOfGroup: true } && found is { Lease.IsOfGroup: true }
            ? _lease.Id
            : default;
        var mayBeLostUntil = _lease.MayBeLost ? _lease.Deadline : LongAgo;
        var wasRestorer = _lease is { IsHeld: true, Origin: not LeaseOrigin.Recovered };
        ForgetLease();

        // The holds of a superseded lease would get its old token. It blocks the key like the lease of another client.
        if (found is not null && !_tokens.IsSuperseded(found))
        {
            _pause.OnOutsideEnded();
            Adopt(found, fence, _store.Since);
            if (mayBeLostUntil > Now && _holders.AreSeveral)
            {
                // Another activation may have restored the lease from memory that lacks the holders known here.
                _lease.OnRestoredElsewhere(Earlier(mayBeLostUntil - Now, _limits.MaxTtl), Now);
                ExpectUnknownHolders();
                _renewals.RewriteLease();
            }
            else if (wasRestorer && _holders is { Unknown: not null, LacksOnlyReaders: false })
            {
                // A former owner may have restored the lease, and left it to this activation since.
                _lease.Origin = LeaseOrigin.Migrated;
            }

            // A minority of a quorum may have accepted the last claim.
            _lease.Id = claimedAs.IsNone || claimedAs == found.Lease ? _lease.Id : claimedAs;
            ApplyEarlyHolderCalls();
        }

        // A request that was granted once must not get a second lease.
        foreach (var each in granted.Where(each => !each.Request.IsNone && _holders.Find(each.Request) is null))
        {
            NoteEnded(each.Request, default, EndReason.Lost);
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

    /// <summary>Applies the cancellations and repetitions of holders' requests that arrived during the load.</summary>
    private void ApplyEarlyHolderCalls()
    {
        foreach (var holder in _holders.Known.Where(static holder => !holder.Request.IsNone).ToArray())
        {
            foreach (var request in holder.Requests)
            {
                if (ReasonOf(request) == EndReason.Cancelled)
                {
                    EndRequest(holder, request, EndReason.Cancelled);
                }
                else if (_queue.Find(request) is { } waiter)
                {
                    ServeAsHolder(waiter, holder);
                }
            }
        }

        AdmitSameScope();
    }

    /// <summary>Removes a waiter whose request has turned out to hold the lock already.</summary>
    private void ServeAsHolder(Waiter waiter, Holder holder)
    {
        _queue.Remove(waiter);

        // The store has shown its lease, so no earlier write of it is left to remove.
        waiter.MayBeStored &= waiter.Lease != _lease.Id;
        if (waiter.Request.AlwaysConfirms)
        {
            var asked = new RenewalRequest(waiter.Call, TtlFor(waiter.Request, holder), holder.Lease, waiter.Id);
            GrantProvisionally(asked with { Caller = waiter.Caller, Reentry = new(waiter) }, holder);
            Discard(waiter);
        }
        else if (!waiter.HasOpenCall && waiter.MayBeServedElsewhere(_limits, Now))
        {
            // The request may have ended at another activation, so only its next poll confirms the grant.
            Discard(waiter);
        }
        else
        {
            holder.Confirm();
            Scope?.Confirm(waiter.Id);
            ExtendValidity(waiter, holder);
        }
    }

    /// <summary>Completes the first load. Only now is it known which requests wait for a holder, and which only waited
    /// for the store.</summary>
    private Decision FinishRestore()
    {
        Finish();
        foreach (var waiter in _queue.All.Where(static waiter => waiter is { NoWait: false, HasQueued: false }))
        {
            waiter.HasQueued = true;
            NoteQueued(waiter);
        }

        return _decision;
    }
}
