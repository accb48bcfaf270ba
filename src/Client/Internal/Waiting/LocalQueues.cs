namespace LockActors.Client;

/// <summary>The lines of one client, by key, time to live and holder's name: only who wants the same lease can take it
/// over.</summary>
internal sealed class LocalQueues
{
    private const int ShelfCount = 16;

    private readonly Shelf[] _shelves = [.. Enumerable.Range(0, ShelfCount).Select(static _ => new Shelf())];

    private volatile bool _isClosed;

    /// <summary>Takes the turn when it is free, and the lease that is kept for it; joins the line otherwise, unless the
    /// caller does not want to wait.</summary>
    /// <param name="key">The lock.</param>
    /// <param name="options">How to take it.</param>
    public LocalQueueEntry Enter(LockKey key, AcquireOptions options)
    {
        var shelf = _shelves[(uint)key.GetHashCode() % ShelfCount];
        lock (shelf.Gate)
        {
            ObjectDisposedException.ThrowIf(_isClosed, typeof(LockClient));
            var lease = new WantedLease(key, options.Ttl, options.Holder);
            return shelf.Lines.TryGetValue(lease, out var line)
                ? line.Enter_NeedsLock(options)
                : new LocalQueueEntry(shelf.Lines[lease] = new LocalQueue(shelf, lease));
        }
    }

    /// <summary>No caller waits any more, nor begins to.</summary>
    public void Close()
    {
        _isClosed = true;
        foreach (var shelf in _shelves)
        {
            lock (shelf.Gate)
            {
                foreach (var line in shelf.Lines.Values)
                {
                    line.SendAway_NeedsLock();
                }
            }
        }
    }

    /// <summary>What a lease must be to serve all who stand in one line.</summary>
    internal readonly record struct WantedLease(LockKey Key, TimeSpan Ttl, HolderName Holder);

    /// <summary>The lines of some keys, under one lock.</summary>
    internal sealed class Shelf
    {
        public Lock Gate { get; } = new();

        public Dictionary<WantedLease, LocalQueue> Lines { get; } = [];
    }
}

/// <summary>Where a caller stands that wants a lock.</summary>
/// <param name="Queue">The line; null for a caller that does not want to wait, and found another with the
/// turn.</param>
/// <param name="Waiter">The place in the line; null for who has the turn.</param>
/// <param name="Lease">The lease that the one with the turn has, or may take again.</param>
internal readonly record struct LocalQueueEntry(LocalQueue? Queue, LocalWaiter? Waiter = null, HeldLease? Lease = null);

/// <summary>The line of one client before one key. Exactly one caller has the turn: it asks the service or
/// holds the lease. All other callers wait in the order in which they came. Between two callers an idle lease may have
/// the turn.</summary>
/// <remarks>The line ends when no caller has the turn any more; a later caller begins another.</remarks>
internal sealed class LocalQueue(LocalQueues.Shelf shelf, LocalQueues.WantedLease lease)
{
    private LinkedList<LocalWaiter>? _waiting;

    // The lease that may stay here from caller to caller, and whether it has no holder.
    private HeldLease? _lease;
    private bool _isIdle;

    /// <summary>How many wait.</summary>
    public int Count
    {
        get
        {
            lock (shelf.Gate)
            {
                return _waiting?.Count ?? 0;
            }
        }
    }

    /// <summary>Takes the turn with the lease that is idle, or joins the line.</summary>
    public LocalQueueEntry Enter_NeedsLock(AcquireOptions options)
    {
        if (_isIdle)
        {
            _isIdle = false;
            return new LocalQueueEntry(this, Lease: _lease);
        }

        if (options.Wait == TimeSpan.Zero)
        {
            return new LocalQueueEntry(null, Lease: _lease);
        }

        var waiter = new LocalWaiter(options);
        (_waiting ??= new()).AddLast(waiter.Node);
        return new LocalQueueEntry(this, waiter);
    }

    /// <summary>The caller that has the turn holds a lease that may stay here.</summary>
    public void Hold(HeldLease lease)
    {
        lock (shelf.Gate)
        {
            _lease = lease;
        }
    }

    /// <summary>Takes the first waiter out, to give the lease to it. Without waiters, the caller that has the turn
    /// keeps it, or leaves it to the lease.</summary>
    /// <param name="mayStay">Whether the lease stays here without a holder.</param>
    public LocalWaiter? TakeNext(bool mayStay)
    {
        lock (shelf.Gate)
        {
            var next = Take_NeedsLock();
            _isIdle = next is null && mayStay;
            return next;
        }
    }

    /// <summary>A lease that had the turn went back. A caller that has taken the turn since asks the service.</summary>
    public void EndIdle(HeldLease lease)
    {
        lock (shelf.Gate)
        {
            if (_isIdle && _lease == lease)
            {
                End_NeedsLock();
            }
        }
    }

    /// <summary>Gives up the turn: the first waiter asks the service, or the line ends.</summary>
    public void PassOn()
    {
        LocalWaiter? next;
        lock (shelf.Gate)
        {
            next = Take_NeedsLock();
            _lease = null;
            if (next is null)
            {
                End_NeedsLock();
            }
        }

        next?.LetAsk();
    }

    /// <summary>Leaves the line. False when the turn has come already.</summary>
    public bool TryLeave(LocalWaiter waiter)
    {
        lock (shelf.Gate)
        {
            if (waiter.Node.List is null)
            {
                return false;
            }

            waiter.Node.List.Remove(waiter.Node);
            return true;
        }
    }

    /// <summary>Ends the waiting of all in the line. Who has the turn keeps it.</summary>
    public void SendAway_NeedsLock()
    {
        while (Take_NeedsLock() is { } waiter)
        {
            waiter.SendAway();
        }
    }

    private void End_NeedsLock() => Invariant.Require(shelf.Lines.Remove(lease));

    private LocalWaiter? Take_NeedsLock()
    {
        if (_waiting?.First is not { } first)
        {
            return null;
        }

        _waiting.RemoveFirst();
        return first.Value;
    }
}
