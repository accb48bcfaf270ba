using System.Collections.Concurrent;
using System.Text.Json;

namespace LockActors.Sqlite;

/// <summary>The locks that this process waits for. SQLite tells no process of another's commit, so its counter of
/// commits is read: every millisecond, and every ten once it has been the same for a while.</summary>
/// <remarks>The counter does not tell which rows changed, so all watched rows are read again. That happens in slices,
/// because the same thread writes the changes of all locks.</remarks>
/// <param name="process">The name of this process in lines.</param>
internal sealed class FileWatches(Guid process)
{
    private const int SliceSize = 128;

    private static readonly TimeSpan Often = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan Seldom = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan Quiet = TimeSpan.FromMilliseconds(100);

    private readonly ConcurrentDictionary<LockKey, FileWatch> _all = new();
    private readonly PollThrottle _polls = new(TimeProvider.System);

    /// <summary>Where the next slice begins; null at the start of a pass.</summary>
    private IEnumerator<KeyValuePair<LockKey, FileWatch>>? _pass;
    private long _commits;
    private TimeSpan _changedAt;
    private TimeSpan _lookedAt;

    public FileWatch? Find(LockKey key) => _all.GetValueOrDefault(key);

    public IDisposable Begin(LockKey key, Action onFreed, Action onEnd)
    {
        return _all[key] = new(_polls, onFreed, End) { Commits = Volatile.Read(ref _commits) };

        void End(FileWatch watch)
        {
            _all.TryRemove(KeyValuePair.Create(key, watch));
            onEnd();
        }
    }

    /// <summary>Has each actor of the next slice look again whose turn may have come, or whose place in line is
    /// due.</summary>
    /// <returns>How long until the next look.</returns>
    public TimeSpan Look(LeaseFile file, TimeSpan now, TimeSpan realTime)
    {
        if (_all.IsEmpty || realTime - _lookedAt < Often / 2)
        {
            return _all.IsEmpty ? Timeout.InfiniteTimeSpan : Often;
        }

        try
        {
            var commits = file.Commits;
            _changedAt = commits == _commits ? _changedAt : realTime;
            _lookedAt = realTime;
            Volatile.Write(ref _commits, commits);
            ScanSlice(file, now, realTime);
        }
        catch (Exception error) when (error is DatabaseException or JsonException)
        {
            // A hint: actors look now and then by themselves, and are told of the error then.
        }

        return _pass is not null || realTime - _changedAt < Quiet ? Often : Seldom;
    }

    private void ScanSlice(LeaseFile file, TimeSpan now, TimeSpan realTime)
    {
        _pass ??= _all.GetEnumerator();
        for (var scanned = 0; scanned < SliceSize; scanned++)
        {
            if (!_pass.MoveNext())
            {
                _pass.Dispose();
                _pass = null;
                return;
            }

            var (key, watch) = _pass.Current;
            var isCurrent = watch.Commits == _commits;
            watch.Commits = _commits;
            watch.Update(isCurrent ? watch.Signature : Sign(file.Read(key.Value, now)), realTime);
        }
    }

    /// <summary>Changes when the lock may have room for this process; null while another one is first.</summary>
    private int? Sign(LockRow row) => row.Line is [var first, ..] && first.Process != process ? null
        : row.Leases.Aggregate(FileWatch.Free, static (sign, lease) => HashCode.Combine(sign, lease.Id, lease.Permits));
}
