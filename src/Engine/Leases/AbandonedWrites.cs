namespace LockActors.Engine;

/// <summary>The leases whose write had an unknown outcome, and that no request will use. Such a write can reach the
/// store after a load or a removal, so the removal is repeated a few times.</summary>
internal sealed class AbandonedWrites
{
    private static readonly TimeSpan FirstDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LastDelay = TimeSpan.FromSeconds(4);

    private readonly List<(StaleLeases.Entry Lease, TimeSpan Delay, TimeSpan Due)> _writes = [];

    /// <summary>When the next removal is repeated.</summary>
    public TimeSpan Due => _writes.Count == 0 ? Never : _writes.Min(static write => write.Due);

    /// <summary>Adds a write, and forgets those whose removal has been postponed for long, which bounds the list.
    /// </summary>
    public void Add(in StaleLeases.Entry lease, TimeSpan now)
    {
        Forget(lease.Lease);
        _writes.RemoveAll(write => write.Due + LastDelay < now);
        _writes.Add((lease, FirstDelay, now + FirstDelay));
    }

    /// <summary>Finds the write that has stored a lease, unless another activation has claimed it since.</summary>
    public StaleLeases.Entry? Find(RestoredLease stored) =>
        _writes.FindIndex(write => write.Lease.Lease == stored.Lease && write.Lease.Epoch == Epoch.Of(stored))
            is >= 0 and var at
            ? _writes[at].Lease
            : null;

    /// <summary>Stops repeating the removal of a lease whose write has arrived.</summary>
    public void Forget(LeaseId lease) => _writes.RemoveAll(write => write.Lease.Lease == lease);

    /// <summary>Forgets the writes that can no longer arrive.</summary>
    /// <returns>How many writes are left.</returns>
    public int KeepOnly(Predicate<LeaseId> mayArrive)
    {
        _writes.RemoveAll(write => !mayArrive(write.Lease.Lease));
        return _writes.Count;
    }

    /// <summary>Adds the leases whose next removal is due to the <see cref="StaleLeases"/> again.</summary>
    /// <param name="isSkipped">Whether a lease is left out of this repetition.</param>
    public void RepeatDue(ref StaleLeases stale, Predicate<LeaseId> isSkipped, TimeSpan now)
    {
        foreach (var (lease, delay, _) in _writes.FindAll(write => write.Due <= now))
        {
            Forget(lease.Lease);
            if (delay < LastDelay)
            {
                _writes.Add((lease, 2 * delay, now + (2 * delay)));
            }

            if (!stale.Contains(lease.Lease) && !isSkipped(lease.Lease))
            {
                stale.Add(lease with { Until = lease.Until + (2 * delay) });
            }
        }
    }
}
