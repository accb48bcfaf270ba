namespace LockActors.Engine;

/// <summary>Chooses the waiters for a <see cref="GrantBatch"/>: those at the head of the queue that can hold the lock
/// together.</summary>
internal sealed class BatchPlan
{
    private readonly List<Waiter> _waiters = [];

    /// <param name="like">A request for the mode and the limit that the waiters must have.</param>
    /// <param name="taken">The permits of a semaphore that are taken before the first waiter.</param>
    /// <param name="most">The most waiters to choose.</param>
    /// <param name="longestTtl">The longest TTL that the write can cover.</param>
    public BatchPlan(in WaiterQueue queue, LockRequest like, int taken, int most, TimeSpan longestTtl)
    {
        foreach (var waiter in queue.All.Where(static waiter => !waiter.IsDisconnected).Take(most))
        {
            var request = waiter.Request;
            taken += request.Permits;
            if (request.Mode != like.Mode.OfLock() || request.Limit != like.Limit || request.Ttl > longestTtl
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

    /// <summary>The permits that are taken after each waiter.</summary>
    public int[] QuotasAbove(int taken) => [.. _waiters.Select(waiter => taken += waiter.Request.Permits)];

    /// <summary>The waiters as holders of a lease that is written now.</summary>
    /// <param name="firstToken">The fencing token of the first holder of permits. Each further one gets the next.
    /// </param>
    public HolderRecord[] ToRecords(LeaseId lease, long firstToken, TimeSpan now) =>
        [.. _waiters.Select((waiter, at) => waiter.ToRecord(lease, new(firstToken + at), now))];
}
