namespace LockActors.Client;

/// <summary>The local wait queues of one client.</summary>
internal sealed class LocalQueues
{
    private const int ShardCount = 16;

    private readonly Shard[] _shards = [.. Enumerable.Range(0, ShardCount).Select(static _ => new Shard())];

    /// <summary>Gives a caller a slot of its queue, with any idle lease. If no slot is free, the caller is enqueued,
    /// unless it does not want to wait.</summary>
    /// <param name="slots">The number of slots, if the queue does not exist yet.</param>
    public LocalQueueEntry Enter(QueueKey queueKey, int slots, AcquireOptions options)
    {
        var shard = ShardOf(queueKey.Key);
        lock (shard.Gate)
        {
            ObjectDisposedException.ThrowIf(shard.IsClosed, typeof(LockClient));
            if (!shard.Queues.TryGetValue(queueKey, out var queue))
            {
                queue = new LocalQueue(shard, queueKey, slots);
                shard.Queues[queueKey] = queue;
            }

            return queue.Enter_NeedsLock(options);
        }
    }

    /// <summary>Enqueues a caller that needs no local queue, such as a reader, if it would otherwise pass callers that
    /// the service does not see yet. Returns the default value if there are none.</summary>
    public LocalQueueEntry Follow(LockKey key, AcquireOptions options)
    {
        var shard = ShardOf(key);
        lock (shard.Gate)
        {
            return !shard.IsClosed && shard.Contended.TryGetValue(key, out var queue)
                ? queue.Enqueue_NeedsLock(options, isFollower: true)
                : default;
        }
    }

    /// <summary>Fails all local waiters, and rejects new ones.</summary>
    public void Close()
    {
        foreach (var shard in _shards)
        {
            lock (shard.Gate)
            {
                shard.IsClosed = true;
                foreach (var queue in shard.Queues.Values)
                {
                    queue.AbortAll_NeedsLock();
                }
            }
        }
    }

    private Shard ShardOf(LockKey key) => _shards[(uint)key.GetHashCode() % ShardCount];

    /// <summary>What the callers in one queue have in common. A lease is only handed off between callers that want an
    /// identical lease.</summary>
    /// <param name="IsOfGrains">Whether the callers are grains that hold locks under their own names.</param>
    internal readonly record struct QueueKey(LockKey Key, TimeSpan Ttl, HolderName Holder, bool IsOfGrains);

    /// <summary>One shard of the queues, with its own lock.</summary>
    internal sealed class Shard
    {
        public Lock Gate { get; } = new();

        public Dictionary<QueueKey, LocalQueue> Queues { get; } = [];

        /// <summary>For each key, the queue that last delayed a caller, while any such caller is waiting.</summary>
        public Dictionary<LockKey, LocalQueue> Contended { get; } = [];

        public bool IsClosed { get; set; }
    }
}
