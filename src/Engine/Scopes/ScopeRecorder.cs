namespace LockActors.Engine;

/// <summary>Keeps the holds of a re-entrancy scope in step with the store, where other activations change them too.
/// Every change starts a new epoch, and every write depends on the epoch that this activation knows.</summary>
/// <remarks>Without a <see cref="ScopeJournal"/>, the store only learns that the lease has been re-entered. Then just
/// one activation knows all holds, and no other frees the lock. The recorder outlives its lease, because the store may
/// refuse the removal.</remarks>
/// <param name="lease">The exclusive lease.</param>
internal sealed class ScopeRecorder(LeaseId lease)
{
    /// <summary>How many ended holds stay in the journal, so that a late copy of their acquire does not re-enter the
    /// lock.</summary>
    private const int EndedHoldsKept = 32;

    /// <summary>How many older ended holds are remembered in memory, in case the store reverts to a journal that lists
    /// them.</summary>
    private const int EarlierHoldsKept = 4096;

    private readonly List<RequestId> _ended = [];
    private readonly Queue<RequestId> _endedEarlier = new();
    private readonly ProvisionalHolds _provisional = new();

    /// <summary>The holds that the store has yet to acknowledge, and whose callers have not been answered.</summary>
    private readonly List<RequestId> _unwritten = [];

    /// <summary>The holds that were withdrawn before their grant, and that the last write may have listed.</summary>
    private readonly List<RequestId> _notAdmitted = [];

    /// <summary>The lease's first hold, which the store may list as confirmed even if it is withdrawn here.</summary>
    private RequestId _grantedHold;

    private int _endedInWrite;
    private int _unwrittenInWrite;
    private JournalSync _sync;
    private ReentryRecording _reentry;

    /// <summary>Whether a hold was withdrawn, which another activation may have confirmed.</summary>
    private bool _hasWithdrawn;

    public LeaseId Lease => lease;

    /// <summary>Whether this activation granted the lease, and has taken no holds from the store since.</summary>
    public bool IsGranter { get; private set; }

    /// <summary>Whether every hold is written to the store.</summary>
    public bool HasJournal { get; private set; }

    /// <summary>The epoch in which the last hold that is known here was released, or none.</summary>
    public Epoch ReleasedIn { get; set; }

    /// <summary>Whether the store has removed the lease, so that it had no other hold.</summary>
    public bool IsRemoved { get; set; }

    /// <summary>Whether the store may lack a change of the holds.</summary>
    public bool HasUnwritten => _sync != JournalSync.Stored;

    public bool HasUnconfirmed => _provisional.Any;

    /// <inheritdoc cref="ProvisionalHolds.NextDue"/>
    public TimeSpan NextDue => _provisional.NextDue;

    /// <summary>Creates the recorder of a lease that was granted here.</summary>
    public static ScopeRecorder OfGrant(in StoreEffect grant, bool hasJournal) =>
        new(grant.Lease) { IsGranter = true, HasJournal = hasJournal, _grantedHold = grant.Request };

    public bool HasEnded(RequestId request) => _ended.Contains(request);

    public bool IsUnconfirmed(RequestId request) => _provisional.Contains(request);

    /// <summary>Whether a hold has not been granted yet, because the store has not acknowledged it.</summary>
    public bool IsUnwritten(RequestId request) => _unwritten.Contains(request);

    /// <summary>The holds that the stored journal may list as confirmed, or null without one. A hold that is stored as
    /// unconfirmed is not among them, because a write must not undo its confirmation. See
    /// <see cref="StoreEffect.KnownHolds"/>.</summary>
    public RequestId[]? KnownHolds(Holder? holder) => HasJournal
        ? [.. (holder?.Requests ?? []).Where(each => !IsUnconfirmed(each) || IsUnwritten(each))
            .Concat(_ended).Concat(_notAdmitted).Append(_grantedHold)
            .Where(static each => !each.IsNone).Distinct()]
        : null;

    public void OnReentered(RequestId request)
    {
        _reentry = _reentry == ReentryRecording.None ? ReentryRecording.Pending : _reentry;
        if (HasJournal || _reentry == ReentryRecording.Pending)
        {
            RequireWrite();
            _unwritten.Add(request);
        }
    }

    public void OnEnded(RequestId request, EndReason reason)
    {
        _provisional.Remove(each => each == request);
        RequireWrite(HasJournal);
        _hasWithdrawn |= reason == EndReason.Expired;
        if (HasJournal && reason.IsFinal() && !HasEnded(request))
        {
            _ended.Add(request);
        }
    }

    /// <summary>Withdraws the holds that have not been granted, so that their requests count as new when they are
    /// repeated. The holder's last hold stays until it expires.</summary>
    public void WithdrawUnwritten(Holder holder)
    {
        _notAdmitted.Clear();
        foreach (var request in _unwritten.Where(request => holder.Count > 1 && holder.Has(request)))
        {
            _notAdmitted.Add(holder.Drop(request));
            OnEnded(request, EndReason.Expired);
        }
    }

    /// <summary>Prepares the restore of the lease. Provisional holds become final, because the store may have lost
    /// their confirmations. A re-entered lease starts a new epoch, because another activation may have reached the
    /// present one with other holds.</summary>
    public void OnDataLoss(in Lease held)
    {
        Confirm(request: null);
        RequireWrite(HasJournal && held.IsReentered);
    }

    /// <summary>Makes the next write announce a re-entry that the store has lost.</summary>
    public void OnReentryLost()
    {
        _reentry = ReentryRecording.Pending;
        RequireWrite();
    }

    /// <summary>Makes a hold provisional, or gives it a new confirm window.</summary>
    public void AwaitConfirmation(RequestId request, TimeSpan until)
    {
        if (HasJournal)
        {
            _provisional.Add(request, until);
        }
    }

    /// <param name="request">The hold to confirm, or null for all.</param>
    public void Confirm(RequestId? request) =>
        RequireWrite(_provisional.Remove(each => request is null || each == request));

    /// <inheritdoc cref="ProvisionalHolds.FindExpired"/>
    public RequestId? FindExpired(TimeSpan now) => _provisional.FindExpired(now);

    /// <summary>Makes an extension depend on the lease's epoch, and adds the changes of the holds to it.</summary>
    public StoreEffect Continue(in StoreEffect extension, Epoch epoch, Holder holder, TimeSpan now)
    {
        _sync = HasUnwritten ? JournalSync.Unacknowledged : JournalSync.Stored;
        _endedInWrite = _ended.Count;
        _unwrittenInWrite = _unwritten.Count;
        var write = extension with
        {
            MoreTokens = this switch
            {
                { _reentry: ReentryRecording.Pending, IsGranter: false } => Epoch.StepOfForeignReentry,
                { HasUnwritten: true } => Epoch.StepOfChangedHolds,
                _ => extension.MoreTokens,
            },
            IsReentered = extension.IsReentered || _reentry != ReentryRecording.None,
        };
        return AddHolds(write, epoch, holder, now);
    }

    /// <summary>Makes a write depend on the lease's epoch, and adds the journal of the holds to it.</summary>
    public StoreEffect AddHolds(in StoreEffect write, Epoch epoch, Holder holder, TimeSpan now) => write with
    {
        OldEpoch = epoch.Tokens,
        KnownHolds = KnownHolds(holder),
        Journal = HasJournal ? ScopeJournal.Write(StatesOf(holder), write, now) : write.Journal,
    };

    public void OnWritten(in StoreEffect write)
    {
        _sync &= ~JournalSync.Unacknowledged;
        if (!HasUnwritten)
        {
            _notAdmitted.Clear();
        }

        if (IsGranter ? write.IsReentered : write.MoreTokens == Epoch.StepOfForeignReentry)
        {
            _reentry = ReentryRecording.Stored;
        }

        _unwritten.RemoveRange(0, _unwrittenInWrite);
        RetireEnded(Math.Max(0, _endedInWrite - EndedHoldsKept));
        _endedInWrite = 0;
        _unwrittenInWrite = 0;
    }

    /// <summary>Gives the holder the holds that a load has found, unless they have ended here.</summary>
    /// <param name="remembered">The holds that were known in an epoch, or null. They count too if the store has missed
    /// or lost a write, or has no journal. After a data loss, even a later epoch may continue from an earlier one.
    /// But if that epoch does not list its holds, another activation may have restored some that only it knows.</param>
    /// <param name="confirmBy">When the unconfirmed holds of other activations are withdrawn.</param>
    /// <returns>False if no hold is left.</returns>
    public bool Load(
        RestoredLease found,
        Holder holder,
        (IEnumerable<RequestId> Holds, Epoch Epoch, bool MayBeLost)? remembered,
        EndedRequests? outcomes,
        TimeSpan confirmBy)
    {
        var journal = ScopeJournal.Read(found);
        var holds = ScopeJournal.HoldsOf(found);
        var isChanged = remembered is not { } known
            || (Epoch.Of(found).IsAfter(known.Epoch) && (!known.MayBeLost || holds is null));
        var trustsMemory = remembered is { Epoch: var epoch }
            && (!isChanged || (journal is null && MissesNoHold(epoch, Epoch.Of(found))));
        foreach (var request in trustsMemory ? remembered!.Value.Holds.Except(_unwritten) : [])
        {
            var state = !isChanged && IsUnconfirmed(request) ? HoldState.Unconfirmed : HoldState.Held;
            (holds ??= []).Advance(request, state);
        }

        HasJournal = journal is not null || (HasJournal && trustsMemory && !isChanged);
        IsGranter &= trustsMemory;
        Reset();
        holder.MayHaveMoreRequests = holds is null && !trustsMemory;
        if (holder.MayHaveMoreRequests)
        {
            _provisional.Remove(static _ => true);
            holder.SetHolds(found.Request);
            return true;
        }

        foreach (var request in holds?.Keys.Where(request => HasEndedHere(request, outcomes)).ToArray() ?? [])
        {
            holds!.Advance(request, HoldState.Ended);
        }

        RequireWrite(HasJournal && (journal is null || holds?.SequenceEqual(journal) != true));
        return Assign(holds ?? [], holder, confirmBy);
    }

    /// <summary>Whether the holds of the stored lease have all ended, here or according to its journal.</summary>
    public bool HaveAllEnded(RestoredLease found, EndedRequests? outcomes) => ScopeJournal.HoldsOf(found) is { } holds
        ? holds.All(hold => hold.Value == HoldState.Ended || HasEndedHere(hold.Key, outcomes))
        : outcomes?.AllEndedBefore(found) != true
            && (outcomes?.LastGivenUp == lease || (ReleasedIn.Exists && MissesNoHold(ReleasedIn, Epoch.Of(found))));

    private void RequireWrite(bool hasChanged = true) => _sync |= hasChanged ? JournalSync.Changed : JournalSync.Stored;

    /// <summary>Whether no other activation can have added a hold between two epochs.</summary>
    private bool MissesNoHold(Epoch known, Epoch stored) =>
        !stored.IsAfter(known) || (IsGranter && !_hasWithdrawn && !stored.MayFollowReentrySince(known));

    private bool HasEndedHere(RequestId request, EndedRequests? outcomes) =>
        HasEnded(request) || _endedEarlier.Contains(request) || outcomes?.Find(request)?.EndsHoldOf(lease) == true;

    /// <summary>Takes the oldest ended holds out of the journal.</summary>
    private void RetireEnded(int count)
    {
        _ended.GetRange(0, count).ForEach(_endedEarlier.Enqueue);
        _ended.RemoveRange(0, count);
        while (_endedEarlier.Count > EarlierHoldsKept)
        {
            _endedEarlier.Dequeue();
        }
    }

    /// <summary>Discards the state of pending writes, which a load has made obsolete.</summary>
    private void Reset()
    {
        _unwritten.Clear();
        _notAdmitted.Clear();
        _grantedHold = default;
        _endedInWrite = 0;
        _unwrittenInWrite = 0;
        ReleasedIn = Epoch.None;
        IsRemoved = false;
        _sync = JournalSync.Stored;
        _reentry = ReentryRecording.None;
    }

    private bool Assign(OrderedDictionary<RequestId, HoldState> holds, Holder holder, TimeSpan confirmBy)
    {
        RequestId[] ended = [.. holds.Keys.Where(request => holds[request] == HoldState.Ended)];
        RequestId[] left = [.. holds.Keys.Except(ended)];
        RequestId[] done = [.. holder.DoneRequests ?? [], .. left.Where(request => holds[request] == HoldState.Done)];
        _ended.InsertRange(0, [.. ended.Except(_ended)]);
        holder.SetHolds(left.Length > 0 ? left : [ended.LastOrDefault()]);
        Array.ForEach(done, holder.MarkDone);

        _provisional.Remove(each => holds.GetValueOrDefault(each, HoldState.Ended) != HoldState.Unconfirmed);
        foreach (var request in left.Where(each => holds[each] == HoldState.Unconfirmed && !IsUnconfirmed(each)))
        {
            AwaitConfirmation(request, confirmBy);
        }

        return left.Length > 0;
    }

    private IEnumerable<(RequestId, HoldState)> StatesOf(Holder holder)
    {
        var done = holder.DoneRequests ?? [];
        return holder.Requests
            .Select(request => (request, IsUnconfirmed(request) ? HoldState.Unconfirmed
                : done.Contains(request) ? HoldState.Done
                : HoldState.Held))
            .Concat(_ended.Select(static request => (request, HoldState.Ended)));
    }
}
