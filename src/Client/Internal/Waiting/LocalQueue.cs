namespace LockActors.Client;

/// <summary>Limits how many callers of one client ask the service for one key. A caller occupies a slot while it
/// requests the lock, and unless it is a follower also while it holds it. Callers without a slot wait here in FIFO
/// order. An idle cached lease keeps the slot of its last holder.</summary>
/// <remarks>The queue is removed when its last slot is freed; a later caller creates a new one.</remarks>
internal sealed class LocalQueue(LocalQueues.Shard shard, LocalQueues.QueueKey queueKey, int slots)
{
    /// <summary>The slots of a key's common queue over Orleans, where each waiter polls once a second.</summary>
    public const int PollingSlots = 32;

    private const int MaxFollowerSlots = 128;

    private LinkedList<LocalWaiter>? _waiting;
    private long _lastArrival;
    private int _occupied;
    private int _followerSlots = PollingSlots;
    private bool _wasFollowerLast;

    /// <summary>How many callers have waited here, and are still acquiring. Guests do not count.</summary>
    private int _delayed;

    /// <summary>The number of slots while the service's queue is full; otherwise null.</summary>
    private int? _reducedSlots;

    private CachedLeaseSlot _cached;
    private TimeSpan? _heldSince;
    private TimeSpan _heldBefore;

    public bool IsCommon => queueKey.IsCommon;

    /// <summary>Whether any caller has asked for the lock exclusively.</summary>
    public bool HasHadWriters { get; private set; }

    /// <summary>The name under which its callers hand the lock off.</summary>
    public HolderName Holder { get; private set; }

    /// <summary>The number of local waiters.</summary>
    public int Count
    {
        get
        {
            lock (shard.Gate)
            {
                return _waiting?.Count ?? 0;
            }
        }
    }

    private bool IsPolled => slots == PollingSlots;

    private bool IsFollowerNext => _waiting?.First?.Value.IsFollower == true;

    /// <summary>How many slots may be occupied for the first waiter to get one. Followers in a row go together, because
    /// they may share the lock.</summary>
    private int SlotsForNext =>
        _reducedSlots ?? (_wasFollowerLast && IsFollowerNext ? Math.Max(slots, _followerSlots) : slots);

    public LocalQueueEntry Enter_NeedsLock(AcquireOptions options, bool isFollower)
    {
        if (_occupied == 0 || (!isFollower && _cached.IsIdle))
        {
            _occupied = 1;
            _wasFollowerLast = isFollower;
            HasHadWriters |= options.Mode == LockMode.Exclusive;
            return new LocalQueueEntry(this, Cached: _cached.Take());
        }

        return options.Wait == TimeSpan.Zero
            ? new LocalQueueEntry(null, Cached: _cached.Lease)
            : Enqueue_NeedsLock(new(options, ++_lastArrival) { IsFollower = isFollower });
    }

    /// <summary>Enqueues a caller behind the local waiters. Returns the default value if there are none: an idle
    /// lease has no waiter ahead of it, and only a request to the service recalls it.</summary>
    public LocalQueueEntry Follow_NeedsLock(AcquireOptions options, bool isGuest) => _cached.IsIdle || _occupied == 0
        ? default
        : Enqueue_NeedsLock(new(options, ++_lastArrival) { IsFollower = true, IsGuest = isGuest });

    /// <summary>Lets one more follower ask at a time while they are being granted, so that many readers or permits are
    /// not limited to a few for each round trip.</summary>
    public void OnGranted(AcquireOptions options)
    {
        var together = options.Mode == LockMode.Shared ? MaxFollowerSlots : Math.Min(options.Limit, MaxFollowerSlots);
        Volatile.Write(ref _followerSlots, Math.Max(PollingSlots, Math.Min(_followerSlots + 1, together)));
    }

    /// <summary>Records that the caller in the only slot has got the lock.</summary>
    public void OnHeld(HolderName holder, TimeSpan now)
    {
        lock (shard.Gate)
        {
            Holder = holder;
            _heldSince = now;
        }
    }

    /// <summary>For how long callers of this queue have held the lock in total while others waited here. The service
    /// does not see those waiters, so it cannot charge their time to the holder.</summary>
    public TimeSpan TimeHeld(TimeSpan now)
    {
        lock (shard.Gate)
        {
            return _heldBefore + (now - _heldSince ?? TimeSpan.Zero);
        }
    }

    /// <summary>Reports the end of a waiter's acquire. Until then, its request may still be on its way to the service,
    /// where a later one could overtake it.</summary>
    public void OnAcquireEnded(LocalWaiter waiter)
    {
        lock (shard.Gate)
        {
            if (waiter.WasDelayed && --_delayed == 0 && shard.Contended.GetValueOrDefault(queueKey.Key) == this)
            {
                shard.Contended.Remove(queueKey.Key);
            }
        }
    }

    /// <summary>Frees a caller's slot for the first waiter.</summary>
    public void FreeSlot()
    {
        lock (shard.Gate)
        {
            FreeSlot_NeedsLock();
        }
    }

    /// <summary>Takes back a caller for which the service's queue had no room, at its former position. Fewer callers
    /// are admitted until none is left waiting.</summary>
    public LocalWaiter Requeue(LocalWaiter rejected)
    {
        lock (shard.Gate)
        {
            ObjectDisposedException.ThrowIf(shard.IsClosed, typeof(LockClient));
            var waiter = new LocalWaiter(rejected.Options, rejected.Arrival)
            {
                IsFollower = rejected.IsFollower,
                IsGuest = rejected.IsGuest,
                HasWaited = rejected.HasWaited,
            };
            var later = _waiting!.First;
            while (later is not null && later.Value.Arrival < waiter.Arrival)
            {
                later = later.Next;
            }

            if (later is null)
            {
                _waiting.AddLast(waiter.Node);
            }
            else
            {
                _waiting.AddBefore(later, waiter.Node);
            }

            NoteDelay_NeedsLock(waiter);
            _reducedSlots = Math.Max(1, _occupied - 1);
            FreeSlot_NeedsLock();
            return waiter;
        }
    }

    /// <summary>Removes a waiter. Returns false if it has already been dequeued.</summary>
    public bool TryLeave(LocalWaiter waiter)
    {
        lock (shard.Gate)
        {
            if (waiter.Node.List is null)
            {
                return false;
            }

            waiter.Node.List.Remove(waiter.Node);
            Admit_NeedsLock();
            return true;
        }
    }

    /// <summary>Records that a caller holds a cacheable lease.</summary>
    public void SetCacheable(LeaseReuse lease)
    {
        lock (shard.Gate)
        {
            _cached.OnHeld(lease);
        }
    }

    /// <summary>Passes a holder's slot to the first waiter, or else to its idle lease. Returns false if there is
    /// neither, or if the next caller gets its lease from the service.</summary>
    /// <param name="cacheable">The holder's lease if it may become idle; otherwise null.</param>
    /// <param name="next">The dequeued waiter; null if the lease becomes idle.</param>
    public bool TryPassOn(LeaseReuse? cacheable, out LocalWaiter? next)
    {
        lock (shard.Gate)
        {
            next = null;
            if (_occupied > 1 || IsFollowerNext)
            {
                return false;
            }

            next = Dequeue_NeedsLock();
            _cached.OnHolderLeft(cacheable, isHandedOff: next is not null);
            return next is not null || _cached.IsIdle;
        }
    }

    /// <summary>Frees the slot of an idle lease that was released, unless a caller has taken it since then.</summary>
    public void EndIdle(LeaseReuse lease)
    {
        lock (shard.Gate)
        {
            if (_cached.IsIdleWith(lease))
            {
                FreeSlot_NeedsLock();
            }
        }
    }

    /// <summary>Fails all waiters. Callers that have a slot are not affected.</summary>
    public void AbortAll_NeedsLock()
    {
        while (Dequeue_NeedsLock() is { } waiter)
        {
            waiter.Abort();
        }
    }

    private void FreeSlot_NeedsLock()
    {
        Invariant.Require(_occupied > 0);
        _occupied--;
        _cached = default;
        if (_waiting?.First is null)
        {
            _reducedSlots = null;
        }
        else if (_heldSince is { } since)
        {
            _heldBefore += shard.Time.Monotonic() - since;
            _heldSince = null;
        }

        Admit_NeedsLock();
        if (_occupied == 0)
        {
            Invariant.Require(shard.Queues.Remove(queueKey));
        }
    }

    private LocalQueueEntry Enqueue_NeedsLock(LocalWaiter waiter)
    {
        HasHadWriters |= waiter.Options.Mode == LockMode.Exclusive;
        (_waiting ??= new()).AddLast(waiter.Node);
        Admit_NeedsLock();
        NoteDelay_NeedsLock(waiter);
        return new LocalQueueEntry(this, waiter);
    }

    /// <summary>Gives the free slots to the first waiters.</summary>
    private void Admit_NeedsLock()
    {
        while (_occupied < SlotsForNext && Dequeue_NeedsLock() is { } next)
        {
            _occupied++;
            _wasFollowerLast = next.IsFollower;
            next.Admit(isExtra: _occupied > 1 && (IsPolled || !next.IsFollower));
        }
    }

    private void NoteDelay_NeedsLock(LocalWaiter waiter)
    {
        if (waiter is not { Node.List: not null, HasWaited: false })
        {
            return;
        }

        waiter.HasWaited = true;
        if (waiter.WasDelayed)
        {
            _delayed++;
            shard.Contended[queueKey.Key] = this;
        }
    }

    private LocalWaiter? Dequeue_NeedsLock()
    {
        if (_waiting?.First is not { } first)
        {
            return null;
        }

        _waiting.RemoveFirst();
        return first.Value;
    }
}
