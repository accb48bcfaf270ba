namespace LockActors.Engine;

/// <summary>The permits of a semaphore in a store, from the point of view of one lease.</summary>
/// <param name="Limit">The total number of permits.</param>
/// <param name="Own">The permits that the lease has.</param>
/// <param name="OfOthers">The permits of all other leases.</param>
/// <param name="Leases">The number of leases, including this one.</param>
/// <param name="OthersWait">Whether another process is in the store's wait queue.</param>
internal readonly record struct PermitSupply(int Limit, int Own, int OfOthers, int Leases, bool OthersWait = false)
{
    private int Free => Limit - OfOthers;

    /// <summary>The most permits that the lease may have after a batch. A lease with less than an equal share of the
    /// limit gets at most that share in one write, so that other services can take theirs. Each service passes released
    /// permits to its own waiters, and the first to ask would keep most of them. No further waiter may pass a process
    /// that is waiting.</summary>
    private int Share => OthersWait ? 0 : (long)Own * Leases < Limit ? Limit / Leases : Limit;

    /// <summary>Whether the given permits and those of the other leases together exceed the limit, because another
    /// request had a higher limit. Its service must then return released permits, as it does when other processes wait.
    /// </summary>
    public bool IsExceededBy(int permits) => OfOthers > 0 && permits > Free;

    /// <summary>The permits to reserve for a write: the largest quota of its batch within the lease's share, or else
    /// <see cref="StoreEffect.Permits"/>. It is 0 if not even those are free.</summary>
    public int QuotaFor(in StoreEffect write) => write.Permits > Free ? 0
        : write.Batch?.CountServedBy(Math.Min(Free, Share)) is > 0 and var served ? write.Batch.Quotas[served - 1]
        : write.Permits;
}
