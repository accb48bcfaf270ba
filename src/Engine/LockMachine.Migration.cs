using LockActors.Monitoring;

namespace LockActors.Engine;

/// <summary>Migration and recovery. The next activation reads the lease and its holders from the store, and gets the
/// waiters from this one, unless it crashed.</summary>
public sealed partial class LockMachine
{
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

        // Without a journal, the next activation would take a shared lease for one with unknown holders.
        foreach (var waiter in _queue.All.Where(waiter => waiter.Lease.IsOfGroup && !RecordsHolders))
        {
            RemoveFailedWrite(waiter);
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
        if (AwaitsRestore)
        {
            _loader.OnMigrated(left, Now);
        }

        _tokens.RaiseTo(left.Fence.Value);
        _pause.Extend(Now + left.NoGrantFor);
        if (left.Ended.Count > 0)
        {
            Outcomes.Import(left.Ended, Now);
        }

        Ended?.NoteToken(left.Fence);

        // An expired lease is not imported: its epoch is unknown, and it may have been renewed elsewhere.
        if (ReasonOf(left.LastEnded).IsReleaseOrRevoke())
        {
            Outcomes.LastLease = left.LastEnded;
        }

        // Migrated waiters arrive in order, so their reported waiting times must not reorder them.
        _queue.OrderUntil = left.Waiting.Count > 0 ? LongAgo : _queue.OrderUntil;
        return Finish();
    }

    /// <summary>Hands over what an idle machine remembers, just before it is evicted.</summary>
    internal EndedRequests? TakeOutcomes()
    {
        var ended = Ended;
        ended?.Tokens = _tokens.Stored;
        Ended = null;
        return ended;
    }

    /// <summary>Takes over what the evicted machine of this key has remembered. Call it before the first command.
    /// </summary>
    internal void InheritOutcomes(EndedRequests? ended)
    {
        Ended = ended;
        _tokens.Stored = ended?.Tokens ?? default;
    }

    private LeftKey ExportLease(TimeSpan now) => IsHeldAt(now)
        ? MigrationState.Of(_lease, _holders, IsLeaseCached ? Cached.Owner : null, now)
        : _loader.Migration?.PassOn(now) ?? new();

    private void Inherit(RestoredLease? lease, FencingToken fence, TimeSpan askedAt)
    {
        Invariant.Require(!_lease.IsHeld && _granting is null && !_store.IsBusy);
        Invariant.Require(AwaitsRestore || _queue.Count == 0);
        Invariant.Require(lease is null || !lease.Request.IsNone);
        var migration = _loader.Migration;
        _lease.On(LeaseEvent.KeyRead);
        _store.Retry.Tries = 0;
        _tokens.RaiseTo(fence.Value);
        _queue.OrderUntil = migration?.Left.Waiting.Count > 0 ? LongAgo : Now + _limits.LivenessWindow;
        if (migration is { Left.Lease: { } exported })
        {
            InheritMigrated(migration, exported, lease, fence, askedAt);
        }
        else
        {
            AdoptUnlessEnded(lease, fence, askedAt);
        }

        _loader.ForgetMigration();
        ApplyEarlyHolderCalls();
    }

    /// <summary>Combines the first load with the lease that the previous activation has exported.</summary>
    private void InheritMigrated(
        MigrationState migration, RestoredLease exported, RestoredLease? stored, FencingToken fence, TimeSpan askedAt)
    {
        var mayBeLost = false;
        var hasEnded = false;
        if (ConsultsStore)
        {
            if (migration.IsNewerThan(stored, fence, Now))
            {
                stored = null;
                migration.MayBeLost = true;
            }

            mayBeLost = migration.NeedsRestoring(stored, fence);
            if (mayBeLost && stored is not null && migration.LacksHolder(stored, Now))
            {
                // A late write has restored an earlier journal, which claims to be complete.
                stored = stored with { MayHaveEnded = true };
            }

            hasEnded = migration.HasEndedElsewhere(fence, _tokens.Stored.FirstOfLatestLease);
        }

        var lease = stored ?? (hasEnded ? null : migration.LeaseToRestore(Now));
        AdoptUnlessEnded(lease, fence, askedAt);
        migration.KeepTokenOfReaders(ref _lease);
        if (_lease.IsStoredAs(exported.Lease))
        {
            ContinueMigratedLease(migration, lease!, mayBeLost);
            return;
        }

        // An upgrade that has failed or was undone has the id of its reader, which still holds the read lock.
        var isReader = _holders.ShareLease && exported.Lease.IsIn(_lease.Id);
        var requests = migration.Left.Holds.DefaultIfEmpty(exported.Request).Union(migration.ReaderRequests);
        NoteExpiredInMigration(requests, isReader ? default : exported.Lease);
        if (ConsultsStore && migration.MayBeRestoredAs(_lease.Id, fence, Now))
        {
            ExpectHoldersOfLostLease(migration.LeaseUntil!.Value, migration.Permits);
        }
        else if (ConsultsStore && _lease.IsHeld && migration.HasUndone(lease!))
        {
            KeepReturnedUpgrade(migration.LeaseUntil!.Value, migration.MayBeLost);
        }
    }

    private void AdoptUnlessEnded(RestoredLease? lease, FencingToken fence, TimeSpan askedAt)
    {
        if (lease?.Left > TimeSpan.Zero && !TryMarkStale(lease) && !_tokens.IsSuperseded(lease))
        {
            Adopt(lease, fence, askedAt);
        }
    }

    /// <summary>Adds what the previous activation knew to its lease, which has just been adopted.</summary>
    /// <param name="mayBeLost">Whether the lease must be restored.</param>
    private void ContinueMigratedLease(MigrationState migration, RestoredLease adopted, bool mayBeLost)
    {
        var left = migration.Left;
        migration.Complete(adopted, ref _lease, ref _holders, withHolds: Scope is null);
        if (left.Holds.Count > 0)
        {
            // A lease is adopted only if one of its stored or exported holds is left.
            var remembered = (left.Holds, Epoch.Of(left.Lease!), mayBeLost);
            Scope?.Load(adopted, _holders.Only!, remembered, Ended, ConfirmDeadline);
        }

        migration.MarkDoneHolds(_holders.Only);
        NoteExpiredInMigration(migration.ReaderRequests, default);
        if (mayBeLost)
        {
            RestoreLease();
        }
        else if (Recorder is not null && !_lease.KnowsAllHolders)
        {
            _renewals.RewriteLease();
        }

        if (left.Keeper is { } cacheOwner)
        {
            Caching.Begin(cacheOwner, _lease.GrantedAt, IsDurable);
        }
    }

    /// <summary>Records as expired the requests that held the lock before a migration, and are not among the loaded
    /// holders.</summary>
    /// <param name="lease">Their lease, if it has ended too.</param>
    private void NoteExpiredInMigration(IEnumerable<RequestId> requests, LeaseId lease)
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
        _abandoned.Forget(lease.Lease);

        // It may be the lease that was revoked here, under a new id.
        _deferred.FailRevokes(_decision);
        foreach (var waiter in _queue.All)
        {
            // If this lease ends too, the next one may have room for the waiter, or list it as a holder.
            waiter.HasLoadedAfterRefusal = false;
        }

        if (_queue.Tries.Any())
        {
            _verifier.CheckAt(Now);
        }

        _lease = new(lease, fence, _limits, askedAt, At);
        _tokens.RaiseTo(_lease.Fence);
        if (IsOwnSharedLease(lease))
        {
            _lease.Former = _lease.Id;
            _lease.Id = _lease.Id.OfNextProcess((ushort)_claimBits);
            _holders.Begin(lease.Mode, reserved: SharesReaders ? 0 : null);
            _holders.Permits.Inherit(lease.Permits);
            HolderRecovery.Load(lease, ref _lease, ref _holders, Recorder, Ended, Now);
            ReopenUncertainExpiries();
            if (lease.Mode == LockMode.Shared)
            {
                _lease.Token = _tokens.OfReadersOf(lease);
                _lease.Fence = Math.Max(_lease.Fence, _lease.Token.Value);
                _tokens.RaiseTo(_lease.Fence);
            }
        }
        else
        {
            Ended?.Reopen(lease.Lease);
            _holders.Begin(LockMode.Exclusive);
            var holder = _holders.Add(Holder.FromLease(_lease, _lease.Deadline));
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
                    _queue.Remove(waiter);
                    ServeAsHolder(waiter, holder);
                }
            }
        }

        AdmitSameScope();
    }

    /// <summary>Answers a waiter whose request has turned out to hold the lock already.</summary>
    private void ServeAsHolder(Waiter waiter, Holder holder)
    {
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
            holder.Grant.Confirm();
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
