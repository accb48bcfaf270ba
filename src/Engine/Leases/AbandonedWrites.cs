namespace LockActors.Engine;

/// <summary>The leases whose write had an unknown outcome, and that no request will use. Such a write can reach the
/// store after a load or a removal, so the removal is repeated a few times, or until the store would refuse the write.
/// A successful removal does not end that, because the write may still be on its way to other masters of a quorum.
/// This type has all rules for that.</summary>
/// <param name="sharesReaders">See <see cref="LockMachine.SharesReaders"/>.</param>
internal struct AbandonedWrites(StoreMode mode, bool sharesReaders)
{
    private static readonly TimeSpan FirstDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LastDelay = TimeSpan.FromSeconds(4);

    /// <summary>Null until a write is abandoned, and again once a grant has made the store refuse them all.</summary>
    private List<(StaleLeases.Entry Lease, TimeSpan Delay, TimeSpan Due)>? _writes;

    /// <summary>Whether a stored lease may be an abandoned write, even one whose removal is no longer repeated.
    /// </summary>
    public readonly bool MayBeStored => _writes is not null;

    /// <summary>When the next removal is repeated.</summary>
    public readonly TimeSpan Due => _writes is [_, ..] ? _writes.Min(static write => write.Due) : Never;

    /// <summary>Whether the store would accept a late write of a lease even beside this machine's own. With journals,
    /// it accepts only one shared lease of each service.</summary>
    public readonly bool MayJoinHeldLease(LeaseId lease) => MayJoinLate(lease) && mode != StoreMode.SiloWithJournals;

    /// <summary>Whether a stale lease is a failed write that the store may have beside the held lease.</summary>
    public readonly bool MayHaveJoined(in StaleLeases.Entry stale, in Lease held) =>
        stale.IsUngranted && MayJoinHeldLease(stale.Lease) && !held.IsStoredAs(stale.Lease);

    /// <summary>Finds the write that has stored a lease, unless another activation has claimed it since.</summary>
    public readonly StaleLeases.Entry? Find(RestoredLease stored) =>
        _writes?.FindIndex(write => write.Lease.Lease == stored.Lease && write.Lease.Epoch == Epoch.Of(stored))
            is >= 0 and var at
            ? _writes[at].Lease
            : null;

    /// <summary>Schedules the repeated removal of a write that may still arrive.</summary>
    /// <param name="held">The machine's lease. One that was only loaded may be older than the write, and so would not
    /// make the store refuse it.</param>
    public void Watch(in StaleLeases.Entry write, in Lease held, TimeSpan now)
    {
        Add(write, now);
        if (held.IsGrantedHere)
        {
            OnGranted();
        }
    }

    /// <summary>Watches a failed extension, which may restore its shared lease beside those of other services after it
    /// has ended. The lease of a silo is not watched, because it may go on at another activation.</summary>
    public void OnExtensionFailed(in StoreEffect extension, in Lease held, TimeSpan now)
    {
        if (mode == StoreMode.LocalService && MayJoinHeldLease(extension.Lease))
        {
            Watch(StaleLeases.Entry.RestoredBy(extension, now), held, now);
        }
    }

    /// <summary>Watches a lease that was released or revoked while it was being restored, because the restore may
    /// arrive after the removal. The lease of a silo is not watched here either.</summary>
    public void OnEndedDuringRestore(in StaleLeases.Entry ended, TimeSpan now)
    {
        if (mode == StoreMode.LocalService)
        {
            Add(ended, now);
        }
    }

    /// <summary>Forgets the writes that the store refuses after a grant, whose token is higher than theirs.</summary>
    public void OnGranted()
    {
        for (var at = (_writes?.Count ?? 0) - 1; at >= 0; at--)
        {
            if (!MayJoinLate(_writes![at].Lease.Lease))
            {
                _writes.RemoveAt(at);
            }
        }

        _writes = _writes is [] ? null : _writes;
    }

    /// <summary>Stops repeating the removal of a lease.</summary>
    public readonly void Forget(LeaseId lease)
    {
        for (var at = (_writes?.Count ?? 0) - 1; at >= 0; at--)
        {
            if (_writes![at].Lease.Lease == lease)
            {
                _writes.RemoveAt(at);
            }
        }
    }

    /// <summary>Adds the leases whose next removal is due to the <see cref="StaleLeases"/> again. It skips a lease that
    /// is in use, and any lease while a journal keeps it out of the store.</summary>
    /// <param name="granting">The lease that is being written, or null.</param>
    public readonly void RepeatDue(ref StaleLeases stale, in Lease held, LeaseId? granting, TimeSpan now)
    {
        var areKeptOut = mode == StoreMode.SiloWithJournals && held.IsGrantedHere;
        foreach (var (write, delay, _) in _writes!.FindAll(each => each.Due <= now))
        {
            Forget(write.Lease);
            if (delay < LastDelay)
            {
                _writes.Add((write, 2 * delay, now + (2 * delay)));
            }

            var isInUse = held.IsStoredAs(write.Lease) || granting == write.Lease;
            if (!areKeptOut && !isInUse && !stale.Contains(write.Lease))
            {
                stale.Add(write with { Until = write.Until + (2 * delay) });
            }
        }
    }

    /// <summary>Whether the store would accept a late write of a lease beside later leases, in spite of its lower
    /// token.</summary>
    private readonly bool MayJoinLate(LeaseId lease) => sharesReaders && lease.IsOfGroup;

    /// <summary>Adds a write, and forgets those whose removal has been postponed for long, which bounds the list.
    /// </summary>
    private void Add(in StaleLeases.Entry write, TimeSpan now)
    {
        Forget(write.Lease);
        _writes ??= [];
        _writes.RemoveAll(each => each.Due + LastDelay < now);
        _writes.Add((write, FirstDelay, now + FirstDelay));
    }
}
