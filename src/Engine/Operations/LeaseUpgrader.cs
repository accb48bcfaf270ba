namespace LockActors.Engine;

/// <summary>Decides when the upgrade at the head of the wait queue is written to the lease store.</summary>
/// <remarks>A renewal raises the fencing counter to the highest token used under its lease. So an abandoned upgrade
/// cannot be applied after its rollback, nor the rollback after the next upgrade.</remarks>
internal struct LeaseUpgrader()
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    private TimeSpan _retryAt = LongAgo;

    /// <summary>The reader that requested the upgrade, if it is the only reader.</summary>
    public static Holder? SoleReader(in WaiterQueue queue, in Holders holders, in Lease lease) =>
        queue.First is { IsUpgrade: true } first && holders is { ShareLease: true, Count: 1 } && lease.Former.IsNone
            ? holders.Find(first.Request.Raises)
            : null;

    /// <summary>Whether an upgrade must wait until this activation has claimed the lease in the store. Until then
    /// another activation may undo the upgrade, or admit readers. It also waits for a failed extension to be repeated,
    /// because a store may accept the upgrade of a lease that has ended once its token is high enough.</summary>
    public static bool NeedsExtension(in WaiterQueue queue, in Lease lease) =>
        queue.First is { IsUpgrade: true }
        && (lease.IsUnclaimed || !lease.Former.IsNone || lease.UncertainFence is not null);

    /// <summary>The lowest token that an upgrade can have. Every activation gives the writer the same lease id, so only
    /// a higher fencing counter prevents a rollback from undoing an upgrade that another activation has granted.
    /// </summary>
    public static FencingToken TokenFor(in Lease lease) => new(lease.Fence + 1);

    /// <summary>When the upgrade is written or offered, or when its offer ends.</summary>
    public readonly TimeSpan Due(Holder? soleReader, Waiter? first, TimeSpan now) => soleReader is null ? Never
        : first!.IsStillWanted(now) ? _retryAt
        : Later(_retryAt, first.OfferedUntil);

    public void RetryNow() => _retryAt = LongAgo;

    /// <summary>Schedules the next attempt. A token that was too low is corrected at once.</summary>
    public void OnRefused(in StoreRefusal refusal, TimeSpan now) =>
        _retryAt = now + (refusal.Kind == StoreRefusalKind.FenceTooLow ? default : RetryDelay);
}
