namespace LockActors.Engine;

/// <summary>The permits of a semaphore in a store, as one lease finds them.</summary>
/// <param name="Limit">The total number of permits.</param>
/// <param name="Own">The permits that the lease has.</param>
/// <param name="OfOthers">The permits of all other leases.</param>
/// <param name="Leases">The number of leases, including this one.</param>
/// <param name="OthersWait">Whether another process is in the store's wait queue.</param>
internal readonly record struct PermitSupply(int Limit, int Own, int OfOthers, int Leases, bool OthersWait = false)
{
    private int Free => Limit - OfOthers;

    /// <summary>The most permits that the lease may have after a batch: an equal part of the limit, or of the unused
    /// permits on top of its own. A service passes released permits to its own waiters, so the first to ask would
    /// otherwise keep most of them. No further waiter may pass a process that is waiting.</summary>
    private int Share => OthersWait ? 0 : Math.Max(EqualPartOf(Limit), Own + EqualPartOf(Free - Own));

    /// <summary>The permits to reserve for a write: the largest quota of its batch within the lease's share, or else
    /// <see cref="StoreEffect.Permits"/>. It is 0 if not even those are free.</summary>
    public int QuotaFor(in StoreEffect write) => write.Permits > Free ? 0
        : write.Batch?.CountServedBy(Math.Min(Free, Share)) is > 0 and var served ? write.Batch.Quotas[served - 1]
        : write.Permits;

    private int EqualPartOf(int permits) => (int)Math.Ceiling((double)permits / Leases);
}
