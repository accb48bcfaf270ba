namespace LockActors.Engine;

/// <summary>The leases that have ended but may still be in the lease store. The next grant replaces one, and any others
/// are removed first.</summary>
internal struct StaleLeases
{
    /// <summary>Created for the first entry, with a capacity of one, because most keys never have two.</summary>
    private List<Entry>? _entries;

    public readonly int Count => _entries?.Count ?? 0;

    /// <summary>Whether a grant needs no removal before it, because it can replace one lease itself.</summary>
    public readonly bool AllowGrant => Count <= 1;

    public readonly Entry First => Count == 0 ? default : _entries![0];

    public void Add(in Entry entry)
    {
        Invariant.Require(!entry.Lease.IsNone);
        (_entries ??= ListPool<Entry>.Rent()).Add(entry);
    }

    /// <summary>Adds a lease that ended before it expired in the store.</summary>
    public void Add(in Lease lease, bool isOursToRemove)
    {
        Add(isOursToRemove
            ? new(lease.Id, Later(lease.Deadline, lease.MayLastUntil), Guarded: false)
            {
                UnsharedEpoch = lease.UnsharedEpoch,
            }
            : new(lease.Id, lease.Deadline, Guarded: true, lease.Epoch));
        if (lease.IsShortening && isOursToRemove)
        {
            // Both ids are this process's own, and a failed extension may have prolonged either.
            Add(new(lease.Former, Later(lease.Deadline, lease.MayLastUntil), Guarded: false));
        }
        else if (!lease.Former.IsNone)
        {
            Add(new(lease.Former, lease.Deadline, Guarded: true, lease.Former.IsOfGroup ? 0 : 1));
        }
    }

    /// <summary>Adds a lease that may have been written for a request, but was not granted.</summary>
    public void Add(Waiter waiter, TimeSpan now) => Add(new(
        waiter.Lease,
        Drift.GrantorDeadline(now, waiter.Request.Ttl),
        Guarded: false,
        waiter.Lease.IsOfGroup ? 0 : waiter.Block));

    /// <summary>Records that a released lease may have been extended by a call in flight. A guarded entry keeps its
    /// time, which is used to detect an extension by another activation.</summary>
    public readonly void Extend(LeaseId lease, TimeSpan until)
    {
        if (_entries?.FindIndex(entry => entry.Lease == lease && !entry.Guarded) is >= 0 and var at)
        {
            _entries[at] = _entries[at] with { Until = Later(_entries[at].Until, until) };
        }
    }

    /// <summary>Records that the store has removed a lease, so that the key is free.</summary>
    public void Removed(LeaseId lease)
    {
        Clear(lease);
        ListPool<Entry>.ReturnIfEmpty(ref _entries);
    }

    public readonly bool Contains(LeaseId lease) => _entries?.Exists(entry => entry.Lease == lease) ?? false;

    public readonly void Clear(LeaseId lease)
    {
        for (var i = 0; i < Count; i++)
        {
            if (_entries![i].Lease == lease)
            {
                _entries.RemoveAt(i);
                return;
            }
        }
    }

    /// <summary>Forgets a lease that expired here if a load found it in another epoch. Another instance has claimed it
    /// for its holder, and the store would refuse its removal.</summary>
    public readonly void ClearIfClaimed(RestoredLease found) => _entries?.RemoveAll(entry =>
        entry is { Guarded: true, Epoch: > 0 } && entry.Lease == found.Lease && entry.Epoch != found.TokenBlock);

    /// <summary>Forgets the leases that have expired in the store.</summary>
    /// <param name="mayBeExtended">Whether an extension is in flight. A released lease may then outlast its deadline,
    /// so it is kept for <see cref="Extend"/>.</param>
    public readonly void RemoveExpired(TimeSpan now, bool mayBeExtended)
    {
        for (var i = Count - 1; i >= 0; i--)
        {
            if (_entries![i].Until <= now && (_entries[i].Guarded || !mayBeExtended))
            {
                _entries.RemoveAt(i);
            }
        }
    }

    /// <param name="Until">When the lease has certainly expired in the store, unless another activation extended
    /// it.</param>
    /// <param name="Guarded">Whether its holder may have extended it elsewhere. It may then be replaced only if it was
    /// not extended.</param>
    /// <param name="Epoch">See <see cref="StoreEffect.OldEpoch"/>.</param>
    public readonly record struct Entry(LeaseId Lease, TimeSpan Until, bool Guarded, int Epoch = 0)
    {
        public TimeSpan LeftAtMost(TimeSpan now) => Guarded ? Until - now : Never;

        /// <summary>See <see cref="StoreEffect.UnsharedEpoch"/>.</summary>
        public int UnsharedEpoch { get; init; }

        public StoreEffect Removal(TimeSpan now) => new()
        {
            Verb = StoreVerb.Remove,
            Lease = Lease,
            OldLeftAtMost = LeftAtMost(now),
            OldEpoch = Epoch,
            UnsharedEpoch = UnsharedEpoch,
        };
    }
}
