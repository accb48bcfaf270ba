namespace LockActors.Engine;

/// <summary>The leases that are over but may still stand in the lease store. The next grant replaces one; others are
/// removed first.</summary>
/// <param name="linger">How long one may wait for that grant.</param>
internal struct StaleLeases(TimeSpan linger)
{
    /// <summary>After so many leases that each replaced the one before, the key is freed for foreign clients.</summary>
    private const int MaxLingers = 16;

    /// <summary>When the last one is removed, if no grant has replaced it.</summary>
    public TimeSpan RemoveAt = LongAgo;

    /// <summary>Made for the first one, with room for it alone: most keys never have two.</summary>
    private List<Entry>? _entries;
    private TimeSpan _releasedAt = LongAgo;
    private int _lingered;

    public readonly TimeSpan Linger => linger;

    public readonly int Count => _entries?.Count ?? 0;

    public readonly Entry First => Count == 0 ? default : _entries![0];

    public void Add(in Entry entry)
    {
        Invariant.Require(!entry.Lease.IsNone);
        (_entries ??= ListPool<Entry>.Rent()).Add(entry);
    }

    /// <summary>A lease ended before the store lets it go. It lingers only if its key is taken again at once, as it was
    /// this time: should the silo be killed meanwhile, it blocks the key until it expires.</summary>
    public void Add(in Lease lease, bool isGivenUp, bool mayLinger, TimeSpan now)
    {
        var lingers = Follows(lease.GrantedAt) && mayLinger && _lingered++ < MaxLingers;
        _releasedAt = now;
        RemoveAt = lingers ? now + linger : now;
        Add(isGivenUp
            ? new(lease.Id, Later(lease.Deadline, lease.MayLastUntil), Guarded: false)
            {
                UnsharedEpoch = lease.UnsharedEpoch,
            }
            : new(lease.Id, lease.Deadline, Guarded: true, lease.Epoch));
        if (!lease.Former.IsNone)
        {
            Add(new(lease.Former, lease.Deadline, Guarded: true, lease.Former.IsOfGroup ? 0 : 1));
        }
    }

    /// <summary>The lease of a request may be there, and was not granted.</summary>
    public void Add(Waiter waiter, TimeSpan now) => Add(new(
        waiter.Lease,
        Drift.GrantorDeadline(now, waiter.Request.Ttl),
        Guarded: false,
        waiter.Lease.IsOfGroup ? 0 : waiter.Block));

    /// <summary>A lease may have been extended after it was given up. The time of one that is guarded stays: it tells
    /// whether another activation extended it.</summary>
    public readonly void Extend(LeaseId lease, TimeSpan until)
    {
        if (_entries?.FindIndex(entry => entry.Lease == lease && !entry.Guarded) is >= 0 and var at)
        {
            _entries[at] = _entries[at] with { Until = Later(_entries[at].Until, until) };
        }
    }

    /// <summary>The key is free in the store.</summary>
    public void Removed(LeaseId lease)
    {
        Clear(lease);
        _lingered = 0;
        ListPool<Entry>.ReturnIfEmpty(ref _entries);
    }

    /// <summary>Whether a grant comes so soon after a release that its lease may linger.</summary>
    private readonly bool Follows(TimeSpan grantedAt) => grantedAt <= _releasedAt + linger;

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

    /// <summary>Forgets what the store has let expire by itself.</summary>
    /// <param name="now">The time.</param>
    /// <param name="mayBeExtended">Whether an extension is in flight. A lease that was given up may then outlast its
    /// deadline, so it is kept for <see cref="Extend"/>.</param>
    public readonly void Forget(TimeSpan now, bool mayBeExtended)
    {
        for (var i = Count - 1; i >= 0; i--)
        {
            if (_entries![i].Until <= now && (_entries[i].Guarded || !mayBeExtended))
            {
                _entries.RemoveAt(i);
            }
        }
    }

    /// <param name="Lease">The lease.</param>
    /// <param name="Until">When the store has surely let it expire, unless another activation extended it.</param>
    /// <param name="Guarded">Whether its holder may have extended it elsewhere, so that it must only be replaced if
    /// it was not extended.</param>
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
