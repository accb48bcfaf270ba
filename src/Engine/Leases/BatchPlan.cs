namespace LockActors.Engine;

/// <summary>Chooses the waiters for a <see cref="GrantBatch"/>: those at the head of the queue that can hold the lock
/// together.</summary>
internal sealed class BatchPlan
{
    private readonly List<Waiter> _waiters = [];
    private readonly LockRequest _first;

    /// <param name="first">The request that the write is made for, whose mode and limit the waiters must have.</param>
    /// <param name="taken">The permits of a semaphore that are taken before the first waiter.</param>
    /// <param name="most">The most waiters to choose.</param>
    /// <param name="longestTtl">The longest TTL that the write can cover.</param>
    public BatchPlan(in WaiterQueue queue, LockRequest first, int taken, int most, TimeSpan longestTtl)
    {
        _first = first;
        foreach (var waiter in queue.All.Where(static waiter => !waiter.IsDisconnected).Take(most))
        {
            var request = waiter.Request;
            taken += request.Permits;
            if (request.Mode != first.Mode.OfLock() || request.Limit != first.Limit || request.Ttl > longestTtl
                || request.FixedLimit != first.FixedLimit
                || (request.Mode == LockMode.Semaphore && taken > request.Limit))
            {
                break;
            }

            _waiters.Add(waiter);
        }
    }

    public int Count => _waiters.Count;

    public IReadOnlyList<Waiter> Waiters => _waiters;

    private TimeSpan LongestTtl => _waiters.Max(static waiter => waiter.Request.Ttl);

    /// <summary>Adds the waiters to the write of a new lease, as far as it has fencing tokens for them.</summary>
    /// <param name="countsPermits">Whether the store counts the permits, and may refuse some.</param>
    /// <param name="recorder">Null if the write is not to record the waiters as holders.</param>
    public StoreEffect AddToGrant(in StoreEffect write, bool countsPermits, HolderRecorder? recorder, TimeSpan now)
    {
        if (write.Lease.IsOfSemaphore)
        {
            LimitTo(write.TokenBlock - 1);
        }

        return Count == 0 ? write : AddTo(write, countsPermits ? QuotasOf(write) : [], write.Token, recorder, now);
    }

    /// <summary>Adds the fencing tokens that the waiters need to an extension. If it is expected to serve them all, its
    /// TTL is also raised to the longest of theirs.</summary>
    public StoreEffect MakeRoomIn(in StoreEffect extension, bool expectsPermits) => extension with
    {
        MoreTokens = Math.Max(extension.MoreTokens, Count),
        Ttl = expectsPermits ? Later(extension.Ttl, LongestTtl) : extension.Ttl,
    };

    /// <param name="recorder">Null if the extension is not to record the waiters as holders.</param>
    public StoreEffect AddToExtension(in StoreEffect extension, HolderRecorder? recorder, TimeSpan now) =>
        AddTo(extension, QuotasOf(extension), extension.Fence, recorder, now);

    /// <param name="quotas">Empty if the store cannot refuse a part of the batch. The write then carries only the
    /// journal that includes the batch.</param>
    /// <param name="last">The fencing token before that of the first waiter.</param>
    private StoreEffect AddTo(
        in StoreEffect write, int[] quotas, FencingToken last, HolderRecorder? recorder, TimeSpan now)
    {
        var records = recorder is null ? [] : ToRecords(write.Lease, last.Value + 1, now);
        var journal = records is [] ? null : recorder!.Propose(records);
        return write with
        {
            Batch = new() { Quotas = quotas, Holders = records, Journal = journal },
            Journal = quotas is [] ? journal : write.Journal,
        };
    }

    /// <summary>Drops the last waiters, for which there are no fencing tokens.</summary>
    private void LimitTo(int count) => _waiters.RemoveRange(Math.Min(count, Count), Math.Max(0, Count - count));

    /// <summary>The permits that a write asks for its own request, followed by the total after each further waiter.
    /// </summary>
    private int[] QuotasOf(in StoreEffect write)
    {
        var taken = write.Permits;
        var further = _waiters.Where(waiter => !ReferenceEquals(waiter.Request, _first));
        return [write.Permits, .. further.Select(waiter => taken += waiter.Request.Permits)];
    }

    /// <summary>The waiters as holders of a lease that is written now.</summary>
    /// <param name="firstToken">The fencing token of the first holder of permits. Each further one gets the next.
    /// </param>
    private HolderRecord[] ToRecords(LeaseId lease, long firstToken, TimeSpan now) =>
        [.. _waiters.Select((waiter, at) => waiter.ToRecord(lease, new(firstToken + at), now))];
}
