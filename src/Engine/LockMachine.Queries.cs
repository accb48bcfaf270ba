using LockActors.Deadlocks;

namespace LockActors.Engine;

/// <summary>Queries of the machine's state. None of them affects a decision.</summary>
public sealed partial class LockMachine
{
    /// <summary>The highest fencing token that this machine has granted, proposed or read.</summary>
    public FencingToken Fence => _tokens.Last;

    /// <summary><see cref="Fence"/>, limited to the latest wall clock time that this machine has seen.</summary>
    public FencingToken FenceWithinTime => _tokens.LastWithinTime;

    /// <summary>Whether a call to the lease store is in flight.</summary>
    public bool IsChanging => _store.IsBusy;

    /// <summary>Whether a change is in flight, or the store has yet to learn that a lease or holder has ended. An
    /// earlier lease no longer counts once the store has another one.</summary>
    public bool OwesStore => _store.Purpose is not (StoreCallPurpose.None or StoreCallPurpose.Load) || HasUnwrittenEnd;

    /// <summary>Whether a request waits for the lock, and a third-party client or another process held it at the last
    /// check.</summary>
    public bool WaitsForOutside => (MustVerify || _pause.Outside is not null) && IsAwaited;

    /// <summary>Whether a request waits for the lock, and only the lease store knows whether another process holds
    /// it.</summary>
    internal bool MayWaitForOutside => !_lease.IsHeld && IsAwaited;

    /// <summary>Whether the last grant was refused for a key that lasts longer than any lease of this service.
    /// </summary>
    internal bool HasMetOverlongKey => !_lease.IsHeld && _pause.Outside == LockState.HeldOverlong;

    /// <summary>Whether a grant is being written or has yet to be confirmed, or a try-acquire awaits its outcome.
    /// </summary>
    internal bool HasPendingGrant =>
        _granting is not null || _queue.Tries.Any() || Scope?.HasUnconfirmed == true
        || _holders.Known.Any(static holder => holder.Grant.AwaitsConfirmation);

    /// <summary>Whether the store may still have a lease or a holder that has ended here, which only this machine would
    /// remove.</summary>
    internal bool HasPendingRemoval => HasUnwrittenEnd || AbandonedWritesDue < Never;

    /// <summary>Whether the write in flight grants a lock or a hold, confirms one, or claims a loaded lease. Any other
    /// only keeps what this machine has written before.</summary>
    internal bool IsGranting => _store.Purpose is StoreCallPurpose.Grant or StoreCallPurpose.Upgrade
        || (_store.Purpose == StoreCallPurpose.Renew
            && ((_lease.IsUnclaimed && !OnlyProtectsHolders)
                || _store.Batch is not null || _renewals.AskForGrant));

    /// <summary>Whether the claim in flight serves no call, and only writes back the holders that were known here. That
    /// happens after another activation has restored the lease without them, or without their renewals.</summary>
    private bool OnlyProtectsHolders =>
        (_lease.MayBeLost || _holders.Unknown is not null) && _renewals.AskOnlyForRewrite;

    /// <summary>The extension of the held lease that is in flight, or null.</summary>
    internal LeaseExtension? ExtensionInFlight => _store.Purpose == StoreCallPurpose.Renew && _lease.IsHeld
        ? _renewals.Describe(_lease)
        : null;

    /// <summary>Whether another activation granted the lease, and no holder has extended it here.</summary>
    internal bool HasUnclaimedLease => _lease.IsUnclaimed;

    /// <summary>Whether the lease may have holders or holds that the store does not list.</summary>
    internal bool HasUnknownHolders => _holders.Unknown is not null || _holders.Only is { MayHaveMoreRequests: true };

    /// <summary>Whether a request waits for the lock.</summary>
    internal bool IsAwaited =>
        _queue.FirstThatWaits is not null || _granting is { StillWaits: true };

    /// <summary>Whether the lock has a holder, or a request that has not been answered for good.</summary>
    internal bool HasCallers => _lease.IsHeld || _queue.Count > 0 || _granting is not null;

    /// <summary>Whether a held lease has not been rewritten since the store reported possible data loss.</summary>
    internal bool MayHaveLostLease => _lease is { IsHeld: true, MayBeLost: true }
        || (_loader.Migration is { MayBeLost: true } && UnloadedLeaseUntil > Now);

    /// <summary>Whether no migration has brought the holders of the held lease. Even a machine that has granted it may
    /// then lack the changes of another activation.</summary>
    internal bool HasLeaseWithoutMigration => _lease is { IsHeld: true, Knowledge.HasMigratedHolders: false };

    /// <summary>Whether holders may rely on a lease that the store has lost, and that was not restored.</summary>
    internal bool HasHoldersOfLostLease => _pause.IsForLoss(Now);

    /// <summary>When a migrated lease expires that has not been loaded yet, or long ago if there is none.</summary>
    internal TimeSpan UnloadedLeaseUntil => _loader.Migration?.LeaseUntil ?? LongAgo;

    /// <summary>Whether <see cref="Reclaim"/> would restore a lease with this fencing token or a later one.</summary>
    internal bool Restores(FencingToken token, TimeSpan now) => _lease.IsHeld
        ? _lease.IsRestoredHere && _lease.Token >= token && _lease.Deadline > now
        : _loader.Migration is { Left.IsRecovered: false } migration && migration.LeaseAt(now)?.Token >= token;

    /// <summary>How much longer a holder may rely on a lease that is known here: one that is held, is being written,
    /// has migrated here, or was lost by the store.</summary>
    internal TimeSpan LongestValidity(TimeSpan now)
    {
        var held = _lease.IsHeld ? _lease.Deadline : LongAgo;
        var beingWritten = Drift.GrantorDeadline(now, _store.Ttl);
        return Later(Later(held, beingWritten), Later(UnloadedLeaseUntil, _pause.BarredUntil)) - now;
    }

    /// <summary>Whether a load may show an earlier state than the recovered lease, which only another activation
    /// would restore. A machine that is restoring the lease itself needs the load to finish that.</summary>
    internal bool PrecedesRecoveredLease(RestoredLease[] loaded, FencingToken fence) =>
        _lease is { State: LeaseState.Recovered, MayBeLost: false }
        && (fence.Value < _lease.StoredFence || Array.TrueForAll(loaded, found => found.Token < _lease.Token));

    /// <summary>Whether a call that waits for the load in flight names a lease, or a hold of a scope, that is neither
    /// known here nor among the loaded ones.</summary>
    internal bool LacksCallersLeaseOrHold(RestoredLease[] loaded)
    {
        foreach (var load in _loader.Requests.Asked)
        {
            if (!load.Holder.IsNone && _holders.Find(load.Holder) is null
                && _loader.Migration?.Lists(load.Holder) != true && !Array.Exists(loaded, load.ListsHolder))
            {
                return true;
            }

            // The stored holds of the scope have all ended here, so the caller may have one that was lost.
            if (load.Hold.IsNone && _staleLeases.Find(load.Holder) is { MustFollowRestore: true })
            {
                return true;
            }

            if (!load.Hold.IsNone && RecordsHolders && IsUnknown(load.Hold)
                && _loader.Migration?.Lists(load.Hold) != true && Array.Exists(loaded, load.IsHoldMissingFrom))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether the loaded leases differ from the one that was written here or has migrated here, and no data
    /// loss is known that explains it.</summary>
    internal bool IsContradictedBy(RestoredLease[] loaded) => _loader.Migration?.IsContradictedBy(loaded, Now)
        ?? (_lease is { IsRestoredHere: true, MayBeLost: false } && !Array.Exists(loaded, found =>
            _lease.IsStoredAs(found.Lease) && (Scope is null || Epoch.Of(found) == _lease.Epoch)));

    /// <summary>The client that caches the current lease, and the lease's id.</summary>
    internal (object? Owner, LeaseId Lease) Cached => (_caching?.Owner, _lease.Id);

    /// <summary>The known holders. Their objects are reused, so they are valid only until the next command.</summary>
    internal IReadOnlyCollection<Holder> KnownHolders => _holders.Known;

    /// <summary>How many requests wait for the lock, without try-acquires.</summary>
    internal int WaitingRequests =>
        _queue.WaitingCount + (_granting is { HasQueued: true, CancelledWhileGranting: false } ? 1 : 0);

    /// <inheritdoc cref="WaiterQueue.Backlog"/>
    internal int Backlog => _queue.Backlog;

    /// <inheritdoc cref="WaiterQueue.FirstThatWaits"/>
    internal Waiter? FirstWaiter => _queue.FirstThatWaits;

    /// <summary>Whether the store has yet to learn that a lease or a holder has ended.</summary>
    private bool HasUnwrittenEnd =>
        _lease.IsHeld ? HasUnwrittenHolders : _staleLeases.Count > 0 || _loader.Refused == StoreCallPurpose.Remove;

    private bool IsLeaseCached => _caching?.IsCached == true;

    /// <summary>When the lock becomes free if no holder renews.</summary>
    private TimeSpan HeldUntil => _holders.Only?.Deadline ?? _lease.Deadline;

    private IEnumerable<Waiter> Waiters =>
        _granting is { HasQueued: true } ? _queue.All.Prepend(_granting) : _queue.All;

    /// <summary>Whether the machine has no state that a new one would lack, so that its actor may be evicted.</summary>
    /// <param name="now">The time.</param>
    /// <param name="memory">How long the outcomes of finished requests must be remembered.</param>
    public bool IsIdle(Moment now, TimeSpan memory) => ForgetsAt(memory) <= now.Monotonic;

    /// <summary>Gets the time at which the machine becomes idle if no command arrives, or
    /// <see cref="Decision.NoDeadline"/> while the key is in use.</summary>
    /// <param name="memory">How long the outcomes of finished requests must be remembered.</param>
    public TimeSpan ForgetsAt(TimeSpan memory) =>
        _lease.IsHeld || _queue.Count > 0 || _store.IsBusy || _staleLeases.Count > 0 || AbandonedWritesDue < Never
            ? Never
            : Later(Later(Ended?.At + memory ?? LongAgo, _pause.Until), UnloadedLeaseUntil);

    /// <summary>Whether a request is in the wait queue.</summary>
    /// <param name="request">The request.</param>
    public bool IsQueued(RequestId request) => _queue.Find(request) is not null;

    /// <summary>Whether a waiting request needs a holder to leave, and not only a reply of the store.</summary>
    internal bool IsKeptOut(RequestId request, TimeSpan now) =>
        IsHeldAt(now) && !AsksForNextWaiter && _queue.Find(request) switch
        {
            null => Ended?.Find(request) is not { WasUpgrade: true } || _holders.Count > 1,
            { IsUpgrade: true } => _holders.Count > 1,
            var waiter => !IsNested(waiter.Request),
        };

    internal bool IsHeldBy(RequestId request) => _holders.Find(request) is not null;

    /// <summary>Gets the latest caller of a waiting request, or null.</summary>
    /// <param name="request">The request.</param>
    public object? CallerOf(RequestId request) => (_granting?.Id == request ? _granting : _queue.Find(request))?.Caller;

    /// <summary>Takes a snapshot of the lock for operators.</summary>
    /// <param name="key">The lock.</param>
    /// <param name="now">The time.</param>
    /// <param name="withWaiters">Whether to list all holders and waiters, or only to count them.</param>
    public LockSnapshot Snapshot(LockKey key, TimeSpan now, bool withWaiters)
    {
        var holders = HoldersAt(now).Take(withWaiters ? int.MaxValue : 1)
            .Select(each => SnapshotFactory.Of(each, _holders.ModeOf(each), IsLeaseCached, now)).ToArray();
        return new()
        {
            Key = key,
            State = StateAt(now),
            Holder = holders.FirstOrDefault(),
            Holders = holders,
            HolderCount = holders.Length == 0 ? 0 : _holders.Count,
            IsHeldElsewhere = holders.Length > 0 && _lease.State == LeaseState.Recovered,
            WaiterCount = Tally(now).Waiting,
            WaitingOnSilos = _queue.Backlog,
            LongestWait = LongestWaitAt(now),
            Waiters = withWaiters ? [.. Waiters.Select((waiter, at) => SnapshotFactory.Of(waiter, at + 1, now))] : [],
        };
    }

    /// <summary>Gets whether the lock is held, and the number of its waiters.</summary>
    /// <param name="now">The time.</param>
    public (bool Held, int Waiting) Tally(TimeSpan now) =>
        (IsHeldAt(now), _queue.Count + _queue.Backlog + (_granting is { HasQueued: true } ? 1 : 0));

    /// <summary>Gets how long the lock has been held and how long its oldest waiter has waited. Each is zero if there
    /// is no holder or no waiter.</summary>
    /// <param name="now">The time.</param>
    public (TimeSpan Held, TimeSpan Waited) Ages(TimeSpan now) =>
        (now - HoldersAt(now).FirstOrDefault()?.GrantedAt ?? TimeSpan.Zero, LongestWaitAt(now) ?? TimeSpan.Zero);

    /// <summary>Whether the lock has waiters, or is in any state other than free.</summary>
    /// <param name="now">The time.</param>
    public bool IsInUse(TimeSpan now) => _queue.Count > 0 || StateAt(now) != LockState.Free;

    /// <summary>Whether the machine knows nothing that a new one would not get from a load.</summary>
    internal bool KnowsOnlyStoredState(TimeSpan now) =>
        !IsInUse(now) || (_queue.Count == 0 && _lease.State == LeaseState.Recovered);

    /// <summary>Takes a snapshot that includes the leases of other processes.</summary>
    internal LockSnapshot Snapshot(LockKey key, TimeSpan now, RestoredLease[] others) =>
        SnapshotFactory.WithOthers(Snapshot(key, now, withWaiters: true), others, _lease, At);

    /// <summary>Records, for a limited time, that the holder of a lease is waiting for another lock.</summary>
    internal void NoteAwaited(LeaseId lease, AwaitedLock awaited, TimeSpan memory, TimeSpan now)
    {
        if (_holders.Find(lease) is { } holder)
        {
            (holder.Awaits ??= new()).Add(awaited, memory, now);
        }
    }

    /// <summary>Finds the holders that block a request and are themselves waiting. The request may be identified by its
    /// name alone.</summary>
    internal List<Blocker> BlockersOf(RequestId request, string name, TimeSpan now)
    {
        if (!IsHeldAt(now))
        {
            return [];
        }

        var waiter = request.IsNone ? _queue.Find(each => each.Name == name) : _queue.Find(request);
        return waiter is null ? [] : BlockerFinder.Of(waiter, name, _holders, now);
    }

    private bool IsHeldAt(TimeSpan now) => _holders.Count > 0 && HeldUntil > now;

    private LockState StateAt(TimeSpan now)
    {
        if (IsHeldAt(now))
        {
            return LockState.Held;
        }

        if (_pause.Outside is { } outside && (_pause.Until > now || _queue.Count > 0 || _granting is not null))
        {
            return outside;
        }

        if (_granting is not null)
        {
            return LockState.Granting;
        }

        var waitsForStore = _queue.Count > 0 && (AwaitsRestore || _store.IsFailing);
        var mayBeProlonged = _holders.Count > 0 && (_store.IsExtending || _store.IsFailing);
        return _pause.Until > now || waitsForStore || mayBeProlonged ? LockState.Paused : LockState.Free;
    }

    /// <summary>How long the oldest waiter has waited. It need not be first: a request that waited at another server is
    /// queued by its arrival here.</summary>
    private TimeSpan? LongestWaitAt(TimeSpan now) => now - Waiters.MinBy(static waiter => waiter.Since)?.Since;

    private IEnumerable<Holder> HoldersAt(TimeSpan now) => IsHeldAt(now) ? _holders.OldestFirst() : [];
}
