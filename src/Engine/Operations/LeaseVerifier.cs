namespace LockActors.Engine;

/// <summary>Schedules the checks that the lease store still has a lease which keeps a request waiting.</summary>
internal struct LeaseVerifier()
{
    /// <summary>How long a waiter waits before a lease that was granted here is verified. Further checks follow
    /// after 1, 2, 4 s and so on of waiting, so that long holds cost the store little.</summary>
    private static readonly TimeSpan FirstVerification = TimeSpan.FromMilliseconds(500);

    /// <summary>The longest time between two answers of the store to the checks of another process's lease.</summary>
    private static readonly TimeSpan MaxPollGap = Backoff.Last * 1.5;

    private Backoff _backoff = new();
    private TimeSpan _foundAt = LongAgo;

    /// <summary>When a lease that another process granted is checked next.</summary>
    public readonly TimeSpan UnclaimedDue => _backoff.At;

    /// <summary>When a lease that was granted or renewed here is checked next for a request that waits.</summary>
    /// <param name="lastServed">The number of the last request that arrived before the previous store call.</param>
    public static TimeSpan Due(in Lease lease, Waiter next, long lastServed, TimeSpan now)
    {
        // A short wait would be over before the first regular check.
        var isShort = next.WaitUntil - next.Since < 2 * FirstVerification;
        if (isShort && next.Number > lastServed)
        {
            return now;
        }

        var last = Later(lease.VerifiedAt, lease.GrantedAt);
        var waited = last - Later(next.Since, lease.GrantedAt);
        return last + Later(FirstVerification, waited);
    }

    /// <summary>Creates the store call of a check.</summary>
    public static StoreEffect Start(ref Lease lease, in WaiterQueue queue, TimeSpan now)
    {
        lease.VerifiedAt = now;

        // This process joins the store's wait queue only behind a lease of another one.
        return lease.Verification() with
        {
            IsOfAnotherProcess = lease.IsUnclaimed,
            WaitedFor = lease.IsUnclaimed ? now - queue.FirstThatWaits?.Since : null,
        };
    }

    /// <summary>Records that a check has found the lease in the store.</summary>
    public void OnFound(TimeSpan now) => _foundAt = now;

    /// <summary>Whether the store had the lease one poll ago. Otherwise it may have been released long before it would
    /// have expired.</summary>
    public readonly bool HasJustFound(in Lease lease, TimeSpan now) =>
        Later(_foundAt, lease.CountedFrom) >= now - MaxPollGap;

    public void CheckAt(TimeSpan due) => _backoff.At = due;

    /// <summary>Schedules the next check of another process's lease, which the store still has.</summary>
    /// <param name="hasWaitQueue">Whether the store has a wait queue, in which this process's entry would expire.
    /// </param>
    public void BackOff(in Lease lease, bool hasWaitQueue, TimeSpan now)
    {
        if (_backoff.At > lease.VerifiedAt)
        {
            // The next check was requested during this one, as for a release that the reply does not show yet.
            return;
        }

        _backoff.Wait(now);
        if (hasWaitQueue)
        {
            CheckAt(Earlier(_backoff.At, now + StoreWaitQueue.MaxPollInterval));
        }
    }
}
