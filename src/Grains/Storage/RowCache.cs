using System.Collections.Concurrent;

namespace LockActors.Grains;

/// <summary>A thread-safe cache of the lease rows that this silo has read or written, with the time at which it first
/// saw each version.</summary>
internal sealed class RowCache(TimeProvider time)
{
    private const int PruneFrom = 1_024;

    /// <summary>A row that has not been used for this long is read again before it is written.</summary>
    private static readonly TimeSpan TrustedFor = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<LockKey, Entry> _rows = new();
    private int _pruneAt = PruneFrom;

    /// <summary>Gets the cached row, or null if it is missing, in doubt or too old.</summary>
    public CachedRow? Find(LockKey key) =>
        _rows.TryGetValue(key, out var entry) && !entry.InDoubt && time.Monotonic() - entry.NotedAt < TrustedFor
            ? entry.Seen
            : null;

    /// <summary>Marks a row as in doubt, after a write with an unknown outcome.</summary>
    public void Doubt(LockKey key)
    {
        if (_rows.TryGetValue(key, out var entry))
        {
            _rows[key] = entry with { InDoubt = true };
        }
    }

    /// <summary>Gets the cached row if its lease expires within some time, and marks it as in doubt. It is returned
    /// only once, until the row has been read again.</summary>
    public CachedRow? TakeExpiring(LockKey key, TimeSpan within) =>
        _rows.TryGetValue(key, out var entry) && entry is { IsTaken: false, Seen.Lease.IsNone: false }
        && entry.Seen.IsOf(key) && entry.Seen.HeldFor(time.Monotonic()) <= within
        && _rows.TryUpdate(key, entry with { InDoubt = true, IsTaken = true }, entry)
            ? entry.Seen
            : null;

    /// <summary>Announces a write that renews nothing, so that its TTL counts from before the write.</summary>
    /// <param name="unrenewed">The row and that time, or null before any other write.</param>
    public void Expect(LockKey key, CachedRow? unrenewed)
    {
        if (_rows.TryGetValue(key, out var entry) && !ReferenceEquals(entry.Expected, unrenewed))
        {
            _rows[key] = entry with { Expected = unrenewed };
        }
    }

    /// <summary>Caches a row that was just read or written. A version that is already known or expected keeps its
    /// first time.</summary>
    public CachedRow Note(LockKey key, CachedRow seen)
    {
        var now = time.Monotonic();
        var isKnown = _rows.TryGetValue(key, out var known) && known.Seen.ETag == seen.ETag
            && known.Seen.Row.Lease == seen.Row.Lease;
        if (isKnown)
        {
            seen = seen with { SeenAt = known.Seen.SeenAt, PromisedUntil = known.Seen.PromisedUntil };
        }
        else if (known.Expected is { } expected
            && (expected.Row.Journal, expected.Row.TtlMs) == (seen.Row.Journal, seen.Row.TtlMs))
        {
            seen = seen with { SeenAt = expected.SeenAt, PromisedUntil = expected.PromisedUntil };
        }

        _rows[key] = new Entry(seen, now, InDoubt: false) { Expected = isKnown ? known.Expected : null };
        if (_rows.Count >= Volatile.Read(ref _pruneAt))
        {
            Prune(now);
        }

        return seen;
    }

    private void Prune(TimeSpan now)
    {
        foreach (var (key, entry) in _rows)
        {
            if (now - entry.NotedAt >= TrustedFor && entry.Seen.HeldFor(now) <= TimeSpan.Zero)
            {
                _rows.TryRemove(key, out _);
            }
        }

        Volatile.Write(ref _pruneAt, Math.Max(PruneFrom, 2 * _rows.Count));
    }

    private readonly record struct Entry(CachedRow Seen, TimeSpan NotedAt, bool InDoubt)
    {
        public CachedRow? Expected { get; init; }

        /// <summary>Whether <see cref="TakeExpiring"/> has returned the row.</summary>
        public bool IsTaken { get; init; }
    }
}
