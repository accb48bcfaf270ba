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

    public TimeSpan LongestTtl => _waiters.Max(static waiter => waiter.Request.Ttl);

    /// <summary>Drops the last waiters, for which there are no fencing tokens.</summary>
    public void LimitTo(int count) => _waiters.RemoveRange(Math.Min(count, Count), Math.Max(0, Count - count));

    /// <summary>The permits that a write asks for its own request, followed by the total after each further waiter.
    /// </summary>
    public int[] QuotasOf(in StoreEffect write)
    {
        var taken = write.Permits;
        var further = _waiters.Where(waiter => !ReferenceEquals(waiter.Request, _first));
        return [write.Permits, .. further.Select(waiter => taken += waiter.Request.Permits)];
    }

    /// <summary>The waiters as holders of a lease that is written now.</summary>
    /// <param name="firstToken">The fencing token of the first holder of permits. Each further one gets the next.
    /// </param>
    public HolderRecord[] ToRecords(LeaseId lease, long firstToken, TimeSpan now) =>
        [.. _waiters.Select((waiter, at) => waiter.ToRecord(lease, new(firstToken + at), now))];
}
