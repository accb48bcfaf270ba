namespace LockActors.Engine;

/// <summary>The leases that have ended but may still be in the lease store. The next grant replaces one, and any others
/// are removed first.</summary>
internal struct StaleLeases
{
    /// <summary>Created for the first entry, with a capacity of one, because most keys never have two.</summary>
    private List<Entry>? _entries;

    public readonly int Count => _entries?.Count ?? 0;

    /// <summary>Whether a grant can be written without a removal first. Its write can replace at most one stale lease.
    /// </summary>
    public readonly bool AllowGrant => Count <= 1;

    public readonly Entry First => Count == 0 ? default : _entries![0];

    public void Add(in Entry entry)
    {
        Invariant.Require(!entry.Lease.IsNone);
        (_entries ??= ListPool<Entry>.Rent()).Add(entry);
    }

    /// <summary>Adds a lease that ended before it expired in the store.</summary>
    /// <param name="hasHolds">Whether the lease must stay if another activation has changed its holds.</param>
    /// <param name="knownHolds">See <see cref="StoreEffect.KnownHolds"/>.</param>
    /// <param name="mustFollowRestore">See <see cref="Entry.MustFollowRestore"/>.</param>
    public void Add(
        in Lease lease, bool isOursToRemove, bool hasHolds, RequestId[]? knownHolds, bool mustFollowRestore)
    {
        var epoch = hasHolds ? lease.Epoch : Epoch.None;
        var entry = isOursToRemove
            ? new Entry(lease.Id, lease.LatestExpiry, UnlessExtended: false, epoch)
            {
                UnsharedEpoch = lease.UnsharedEpoch == Epoch.None ? epoch : lease.UnsharedEpoch,
            }
            : new(lease.Id, lease.Deadline, UnlessExtended: true, lease.Epoch);
        Add(entry with { KnownHolds = knownHolds, MustFollowRestore = mustFollowRestore });
        AddFormerId(lease, isOursToRemove, mustFollowRestore);
    }

    /// <summary>Adds a lease that was revoked, whatever holders it has elsewhere. The removal of an exclusive one
    /// raises the fencing counter, so that no activation that has loaded it restores it in a grace period.</summary>
    public void AddRevoked(in Lease lease)
    {
        var unshared = lease.Epoch.Exists ? Epoch.Unmatched : Epoch.None;
        Add(new(lease.Id, lease.LatestExpiry, UnlessExtended: false) { UnsharedEpoch = unshared });
        AddFormerId(lease, isOursToRemove: true, mustFollowRestore: false);
    }

    /// <summary>Records that a released lease may have been extended by a call in flight. An entry with
    /// <see cref="Entry.UnlessExtended"/> keeps its time, which shows an extension by another activation.</summary>
    public readonly void Extend(LeaseId lease, TimeSpan until)
    {
        if (_entries?.FindIndex(entry => entry.Lease == lease && !entry.UnlessExtended) is >= 0 and var at)
        {
            _entries[at] = _entries[at] with { Until = Later(_entries[at].Until, until) };
        }
    }

    /// <summary>Records that an extension in flight has started a new epoch of a released lease.</summary>
    public readonly void OnNewEpoch(StoreEffect extension)
    {
        if (_entries?.FindIndex(each => each.Lease == extension.Lease && each.Epoch.Exists) is >= 0 and var at)
        {
            var entry = _entries[at];
            var epoch = new Epoch(extension.OldEpoch).After(extension);
            _entries[at] = entry with
            {
                Epoch = epoch,
                UnsharedEpoch = entry.UnsharedEpoch.Exists ? epoch : entry.UnsharedEpoch,
            };
        }
    }

    /// <summary>Records that the store has removed a lease, so that the key is free.</summary>
    public void Removed(LeaseId lease)
    {
        Clear(lease);
        ListPool<Entry>.ReturnIfEmpty(ref _entries);
    }

    public readonly bool Contains(LeaseId lease) => _entries?.Exists(entry => entry.Lease == lease) ?? false;

    public readonly Entry? Find(LeaseId lease) =>
        _entries?.FindIndex(entry => entry.Lease == lease) is >= 0 and var at ? _entries[at] : null;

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

    /// <summary>Forgets a lease that has ended here if a load found it in another epoch. Another instance has claimed
    /// it for its holder, and the store would refuse its removal.</summary>
    public readonly void ClearIfClaimed(RestoredLease found) => _entries?.RemoveAll(entry =>
        entry.Epoch.Exists && entry.Lease == found.Lease && entry.Epoch != Epoch.Of(found));

    /// <summary>Forgets a lease if it is <see cref="Entry.IsUngranted"/>.</summary>
    public readonly void ClearIfUngranted(LeaseId lease) =>
        _entries?.RemoveAll(entry => entry.IsUngranted && entry.Lease == lease);

    /// <summary>Forgets the leases that have expired in the store.</summary>
    /// <param name="mayBeExtended">Whether an extension is in flight. A released lease may then outlast its deadline,
    /// so it is kept for <see cref="Extend"/>.</param>
    public readonly void RemoveExpired(TimeSpan now, bool mayBeExtended)
    {
        for (var i = Count - 1; i >= 0; i--)
        {
            if (_entries![i].Until <= now && (_entries[i].UnlessExtended || !mayBeExtended))
            {
                _entries.RemoveAt(i);
            }
        }
    }

    /// <summary>Adds the former id of a lease that was being renamed, which the store may still have.</summary>
    private void AddFormerId(in Lease lease, bool isOursToRemove, bool mustFollowRestore)
    {
        if (lease.IsShortening && isOursToRemove)
        {
            // Both ids are this process's own, and a failed extension may have prolonged either.
            Add(new(lease.Former, lease.LatestExpiry, UnlessExtended: false));
        }
        else if (!lease.Former.IsNone)
        {
            var formerEpoch = lease.Former.IsOfGroup ? Epoch.None : Epoch.OfUpgrade;
            var former = new Entry(lease.Former, lease.Deadline, UnlessExtended: true, formerEpoch);
            Add(former with { MustFollowRestore = mustFollowRestore });
        }
    }

    /// <param name="Until">When the lease has certainly expired in the store, unless another activation extended
    /// it.</param>
    /// <param name="UnlessExtended">Whether it may be removed or replaced only if it has not been extended. Its
    /// holder may have renewed at another activation.</param>
    /// <param name="Epoch">See <see cref="StoreEffect.OldEpoch"/>.</param>
    public readonly record struct Entry(LeaseId Lease, TimeSpan Until, bool UnlessExtended, Epoch Epoch = default)
    {
        /// <summary>The lease that may have been written for a request, but was not granted.</summary>
        public static Entry Of(Waiter waiter, TimeSpan now) => new(
            waiter.Lease,
            Drift.GrantorDeadline(now, waiter.Request.Ttl),
            UnlessExtended: false,
            Epoch.Of(waiter.Lease, waiter.Block))
        {
            IsUngranted = true,
        };

        /// <summary>The lease without holders that a late extension may write.</summary>
        public static Entry RestoredBy(in StoreEffect extension, TimeSpan now) =>
            new(extension.Lease, Drift.GrantorDeadline(now, extension.Ttl), UnlessExtended: false)
            {
                IsUngranted = true,
            };

        /// <summary>Whether only a failed write can have stored the lease, as opposed to one that has just ended.
        /// </summary>
        public bool IsUngranted { get; private init; }

        public TimeSpan LeftAtMost(TimeSpan now) => UnlessExtended ? Until - now : Never;

        /// <summary>See <see cref="StoreEffect.UnsharedEpoch"/>.</summary>
        public Epoch UnsharedEpoch { get; init; }

        /// <summary>See <see cref="StoreEffect.KnownHolds"/>.</summary>
        public RequestId[]? KnownHolds { get; init; }

        /// <summary>Whether its removal must not precede a restore by the former owner, because its holders were read
        /// from the store, which may have lost one.</summary>
        public bool MustFollowRestore { get; init; }

        public StoreEffect Removal(TimeSpan now) => new()
        {
            Verb = StoreVerb.Remove,
            Lease = Lease,
            OldLeftAtMost = LeftAtMost(now),
            OldEpoch = Epoch.Tokens,
            UnsharedEpoch = UnsharedEpoch.Tokens,
            KnownHolds = KnownHolds,
            MustExist = MustFollowRestore,
        };
    }
}
