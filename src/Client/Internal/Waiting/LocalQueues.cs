namespace LockActors.Client;

/// <summary>The local wait queues of one client, by key, TTL and holder name. A lease is only handed off between
/// callers that want an identical lease.</summary>
internal sealed class LocalQueues
{
    private const int ShardCount = 16;

    private readonly Shard[] _shards = [.. Enumerable.Range(0, ShardCount).Select(static _ => new Shard())];

    private volatile bool _isClosed;

    /// <summary>If the queue has no active caller, this caller becomes active and gets any cached lease. Otherwise it
    /// is enqueued, unless it does not want to wait.</summary>
    public LocalQueueEntry Enter(LockKey key, AcquireOptions options)
    {
        var shard = _shards[(uint)key.GetHashCode() % ShardCount];
        lock (shard.Gate)
        {
            ObjectDisposedException.ThrowIf(_isClosed, typeof(LockClient));
            var queueKey = new QueueKey(key, options.Ttl, options.Holder);
            if (shard.Queues.TryGetValue(queueKey, out var queue))
            {
                return queue.Enter_NeedsLock(options);
            }

            queue = new LocalQueue(shard, queueKey);
            shard.Queues[queueKey] = queue;
            return new LocalQueueEntry(queue);
        }
    }

    /// <summary>Fails all local waiters, and rejects new ones.</summary>
    public void Close()
    {
        _isClosed = true;
        foreach (var shard in _shards)
        {
            lock (shard.Gate)
            {
                foreach (var queue in shard.Queues.Values)
                {
                    queue.AbortAll_NeedsLock();
                }
            }
        }
    }

    /// <summary>The properties that all callers in one queue want their lease to have.</summary>
    internal readonly record struct QueueKey(LockKey Key, TimeSpan Ttl, HolderName Holder);

    /// <summary>One shard of the queues, with its own lock.</summary>
    internal sealed class Shard
    {
        public Lock Gate { get; } = new();

        public Dictionary<QueueKey, LocalQueue> Queues { get; } = [];
    }
}

/// <summary>The result of entering a local queue.</summary>
/// <param name="Queue">The queue; null if another caller is active and this one does not want to wait.</param>
/// <param name="Waiter">The caller's queue entry; null if it is the active caller.</param>
/// <param name="Lease">The lease that the active caller holds or may reuse.</param>
internal readonly record struct LocalQueueEntry(LocalQueue? Queue, LocalWaiter? Waiter = null, HeldLease? Lease = null);

/// <summary>One client's local wait queue for one key. Exactly one caller is active: it requests the lock from the
/// service or holds the lease. All other callers wait in FIFO order. Between two callers, an idle cached lease may take
/// the active role.</summary>
/// <remarks>The queue is removed when nothing is active; a later caller creates a new one.</remarks>
internal sealed class LocalQueue(LocalQueues.Shard shard, LocalQueues.QueueKey queueKey)
{
    private LinkedList<LocalWaiter>? _waiting;

    // The cacheable lease, and whether it currently has no holder.
    private HeldLease? _lease;
    private bool _isIdle;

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

    /// <summary>Makes the caller active with the idle lease, or enqueues it.</summary>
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

    /// <summary>Records that the active caller holds a cacheable lease.</summary>
    public void Hold(HeldLease lease)
    {
        lock (shard.Gate)
        {
            _lease = lease;
        }
    }

    /// <summary>Dequeues the first waiter for a hand-off. Without waiters, the active caller stays active or the lease
    /// becomes idle.</summary>
    /// <param name="mayReuse">Whether the lease may be cached without a holder.</param>
    public LocalWaiter? TakeNext(bool mayReuse)
    {
        lock (shard.Gate)
        {
            var next = Take_NeedsLock();
            _isIdle = next is null && mayReuse;
            return next;
        }
    }

    /// <summary>Removes the queue after its idle lease was released. A caller that has become active since then asks
    /// the service instead.</summary>
    public void EndIdle(HeldLease lease)
    {
        lock (shard.Gate)
        {
            if (_isIdle && _lease == lease)
            {
                End_NeedsLock();
            }
        }
    }

    /// <summary>Ends the active caller's role: the first waiter becomes active and asks the service, or the queue is
    /// removed.</summary>
    public void ActivateNext()
    {
        LocalWaiter? next;
        lock (shard.Gate)
        {
            next = Take_NeedsLock();
            _lease = null;
            if (next is null)
            {
                End_NeedsLock();
            }
        }

        next?.Activate();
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
            return true;
        }
    }

    /// <summary>Fails all waiters. The active caller is not affected.</summary>
    public void AbortAll_NeedsLock()
    {
        while (Take_NeedsLock() is { } waiter)
        {
            waiter.Abort();
        }
    }

    private void End_NeedsLock() => Invariant.Require(shard.Queues.Remove(queueKey));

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
