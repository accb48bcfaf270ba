using LockActors.Deadlocks;

namespace LockActors.Engine;

/// <summary>What the machine tells between two commands. None of it changes a decision.</summary>
public sealed partial class LockMachine
{
    /// <summary>The highest fencing token that this machine granted, proposed or was told of.</summary>
    public FencingToken Fence => _tokens.Last;

    /// <summary>Like <see cref="Fence"/>, and never above the latest time that the wall clock showed here.</summary>
    public FencingToken FenceWithinTime => _tokens.LastWithinTime;

    /// <summary>Whether a change of the lease store is under way.</summary>
    public bool IsChanging => _store.IsBusy;

    /// <summary>Whether the lease store has yet to make a change, or to remove a lease that is over.</summary>
    public bool OwesStore => _store.Purpose is not (Purpose.None or Purpose.Load) || _staleLeases.Count > 0;

    /// <summary>Whether a waiter wants the key, and it was held by a foreign client, or by a lease of another process,
    /// when it was last looked at.</summary>
    public bool WaitsForOutside => (MustVerify || _pause.Outside is not null) && IsAwaited;

    /// <summary>Whether a waiter wants the key, and only the lease store can tell if another process has it.</summary>
    internal bool MayWaitForOutside => !_lease.IsHeld && IsAwaited;

    /// <summary>Whether a request waits for the key.</summary>
    internal bool IsAwaited =>
        _queue.FirstThatWaits is not null || _placing is { NoWait: false, CancelledWhilePlacing: false };

    /// <summary>When the lock is free if no holder gets more time.</summary>
    private TimeSpan HeldUntil => _holders.Only?.Deadline ?? _lease.Deadline;

    private IEnumerable<Waiter> Waiters => _placing is { HasQueued: true } ? _queue.All.Prepend(_placing) : _queue.All;

    /// <summary>Whether the machine knows nothing that a new one would not know, so that its actor may go.</summary>
    /// <param name="now">The time.</param>
    /// <param name="memory">How long requests that ended must be remembered.</param>
    public bool IsIdle(Moment now, TimeSpan memory) => ForgetsAt(memory) <= now.Monotonic;

    /// <summary>When the machine will know nothing that a new one would not know, if no command comes before;
    /// <see cref="Decision.NoDeadline"/> while the key is in use.</summary>
    /// <param name="memory">How long requests that ended must be remembered.</param>
    public TimeSpan ForgetsAt(TimeSpan memory) =>
        _lease.IsHeld || _queue.Count > 0 || _store.IsBusy || _staleLeases.Count > 0 ? Never
            : Later(Ended?.At + memory ?? LongAgo, _pause.Until);

    /// <summary>Whether a request stands in the queue.</summary>
    /// <param name="request">The request.</param>
    public bool IsQueued(RequestId request) => _queue.Find(request) is not null;

    /// <summary>The newest caller of a request that waits; null when there is none.</summary>
    /// <param name="request">The request.</param>
    public object? CallerOf(RequestId request) => (_placing?.Id == request ? _placing : _queue.Find(request))?.Caller;

    /// <summary>What operators see of the lock. Changes nothing.</summary>
    /// <param name="key">The lock.</param>
    /// <param name="now">The time.</param>
    /// <param name="withWaiters">Whether to name all holders and waiters, or only to count them.</param>
    public LockSnapshot Snapshot(LockKey key, TimeSpan now, bool withWaiters)
    {
        var holders = HoldersAt(now).Take(withWaiters ? int.MaxValue : 1)
            .Select(each => Snapshots.Of(each, _holders.ModeOf(each), IsKeptUntilRecalled, now)).ToArray();
        return new()
        {
            Key = key,
            State = StateAt(now),
            Holder = holders.FirstOrDefault(),
            Holders = holders,
            HolderCount = holders.Length == 0 ? 0 : _holders.Count,
            IsHeldElsewhere = holders.Length > 0 && _lease.Origin == LeaseOrigin.Recovered,
            WaiterCount = Tally(now).Waiting,
            LongestWait = LongestWaitAt(now),
            Waiters = withWaiters ? [.. Waiters.Select((waiter, at) => Snapshots.Of(waiter, at + 1, now))] : [],
        };
    }

    /// <summary>Whether the lock is held, and how many wait. Changes nothing.</summary>
    /// <param name="now">The time.</param>
    public (bool Held, int Waiting) Tally(TimeSpan now) =>
        (IsHeldAt(now), _queue.Count + (_placing is { HasQueued: true } ? 1 : 0));

    /// <summary>For how long the lock has been held, and its oldest waiter has waited; zero where there is none.
    /// Changes nothing.</summary>
    /// <param name="now">The time.</param>
    public (TimeSpan Held, TimeSpan Waited) Ages(TimeSpan now) =>
        (now - HoldersAt(now).FirstOrDefault()?.GrantedAt ?? TimeSpan.Zero, LongestWaitAt(now) ?? TimeSpan.Zero);

    /// <summary>Whether the lock is anything but free, or waited for. Changes nothing.</summary>
    /// <param name="now">The time.</param>
    public bool IsInUse(TimeSpan now) => _queue.Count > 0 || StateAt(now) != LockState.Free;

    /// <summary>What operators see, with the leases that other processes granted.</summary>
    internal LockSnapshot Snapshot(LockKey key, TimeSpan now, RestoredLease[] others) =>
        Snapshots.WithOthers(Snapshot(key, now, withWaiters: true), others, _lease, At);

    /// <summary>Remembers for a time that the holder of a lease waits for another lock.</summary>
    internal void NoteAwaited(LeaseId lease, AwaitedLock awaited, TimeSpan memory, TimeSpan now)
    {
        if (_holders.Find(lease) is { } holder)
        {
            (holder.Awaits ??= new()).Add(awaited, memory, now);
        }
    }

    /// <summary>The holders that wait themselves and keep a request from this lock, which may be known by its name
    /// alone.</summary>
    internal List<Blocker> BlockersOf(RequestId request, string name, TimeSpan now) =>
        IsHeldAt(now) && (request.IsNone ? _queue.Find(each => each.Name == name) : _queue.Find(request)) is { } waiter
            ? Blockers.Of(waiter, name, _holders, now)
            : [];

    private bool IsHeldAt(TimeSpan now) => _lease.IsHeld && HeldUntil > now;

    private LockState StateAt(TimeSpan now) =>
        IsHeldAt(now) ? LockState.Held
        : _pause.Outside is { } outside && (_pause.Until > now || _queue.Count > 0 || _placing is not null) ? outside
        : _placing is not null ? LockState.Granting
        : _pause.Until > now || (_queue.Count > 0 && (AwaitsRestore || _store.Retry.At > now)) ? LockState.Paused
        : LockState.Free;

    /// <summary>The first of the queue need not be the one: a request that waited at another server stands where it
    /// came to this one.</summary>
    private TimeSpan? LongestWaitAt(TimeSpan now) => now - Waiters.MinBy(static waiter => waiter.Since)?.Since;

    /// <summary>The holders as operators see them, the longest hold first: the unknown ones only where none is
    /// known.</summary>
    private IEnumerable<Holder> HoldersAt(TimeSpan now) => !IsHeldAt(now) ? []
        : _holders.Known.Count > 0 ? _holders.Known.OrderBy(static holder => holder.GrantedAt)
        : [_holders.Unknown!];
}
