using System.Collections.Concurrent;
using System.Text.Json;
using Microsoft.Data.Sqlite;

namespace LockActors.Sqlite;

/// <summary>The locks that this process waits for. SQLite tells no process of another's commit, so its counter of
/// commits is read: every millisecond, and every ten once it has been the same for a while.</summary>
/// <param name="process">The name of this process in lines.</param>
internal sealed class FileWatches(Guid process)
{
    private static readonly TimeSpan Often = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan Seldom = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan Quiet = TimeSpan.FromMilliseconds(100);

    private readonly ConcurrentDictionary<LockKey, Watch> _all = new();
    private long _commits;
    private TimeSpan _changedAt;
    private TimeSpan _lookedAt;

    public bool Has(LockKey key) => _all.ContainsKey(key);

    public IDisposable Begin(LockKey key, Action onFreed, Action onEnd) => _all[key] = new(onFreed, watch =>
    {
        _all.TryRemove(KeyValuePair.Create(key, watch));
        onEnd();
    });

    /// <summary>Has each actor look again whose turn may have come, or whose place in line is due.</summary>
    /// <returns>How long until the next look.</returns>
    public TimeSpan Look(LeaseFile file, TimeSpan now, TimeSpan realTime)
    {
        if (_all.IsEmpty || realTime - _lookedAt < Often / 2)
        {
            return _all.IsEmpty ? Timeout.InfiniteTimeSpan : Often;
        }

        try
        {
            (var before, _commits, _lookedAt) = (_commits, file.Commits, realTime);
            _changedAt = before == _commits ? _changedAt : realTime;
            foreach (var (key, watch) in _all)
            {
                watch.Look(before == _commits ? watch.Seen : Sign(file.Read(key.Value, now)), realTime);
            }
        }
        catch (Exception error) when (error is SqliteException or JsonException)
        {
            // A hint: actors look now and then by themselves, and are told of the error then.
        }

        return realTime - _changedAt < Quiet ? Often : Seldom;
    }

    /// <summary>Changes when the lock may have room for this process; null while another one is first.</summary>
    private int? Sign(LockRow row) => row.Line is [var first, ..] && first.Process != process ? null
        : row.Leases.Aggregate(0, static (sign, lease) => HashCode.Combine(sign, lease.Id, lease.Permits));

    private sealed class Watch(Action onFreed, Action<Watch> onEnd) : IDisposable
    {
        private TimeSpan _due;

        public int? Seen { get; private set; }

        /// <summary>Tells of a change twice: the first time may cross the answer to a look before it.</summary>
        public void Look(int? sign, TimeSpan now)
        {
            var isNew = sign is not null && sign != Seen;
            Seen = sign;
            if (isNew || _due <= now)
            {
                _due = now + (isNew ? 2 * Often : LockRow.LongestLook);
                ThreadPool.UnsafeQueueUserWorkItem(static tell => tell(), onFreed, preferLocal: false);
            }
        }

        public void Dispose() => onEnd(this);
    }
}
