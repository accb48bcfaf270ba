using System.Collections.Concurrent;
using System.Text.Json;

namespace LockActors.Sqlite;

/// <summary>Watches the locks that this process waits for. SQLite does not notify a process of another's commit, so its
/// commit counter is polled: every millisecond, or every ten once it has been unchanged for a while.</summary>
/// <remarks>The counter does not show which rows changed, so all watched rows are read again. That happens in slices,
/// because the same thread writes the changes of all locks.</remarks>
/// <param name="process">The id of this process in wait queues.</param>
/// <param name="time">The clock by which polls are throttled. Default: the system's.</param>
internal sealed class FileWatchPoller(Guid process, TimeProvider? time = null)
{
    private const int SliceSize = 128;

    private static readonly TimeSpan Often = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan Seldom = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan Quiet = TimeSpan.FromMilliseconds(100);

    private readonly ConcurrentDictionary<LockKey, FileWatch> _all = new();
    private readonly PollThrottle _polls = new(time ?? TimeProvider.System);

    /// <summary>Where the next slice begins; null at the start of a pass.</summary>
    private IEnumerator<KeyValuePair<LockKey, FileWatch>>? _pass;
    private long _commits;
    private TimeSpan _changedAt;
    private TimeSpan _polledAt;

    public Guid Process => process;

    /// <summary>The recalls, which are polled with the watches.</summary>
    public FileRecallChannel Recalls { get; } = new(process);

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

    /// <summary>Checks the next slice of watches, and wakes the actors whose lock may be free or whose queue entry must
    /// be renewed.</summary>
    /// <returns>The time until the next check.</returns>
    public TimeSpan Poll(LeaseFile file, TimeSpan now, TimeSpan realTime)
    {
        if (_all.IsEmpty && !Recalls.IsListening(now))
        {
            return Timeout.InfiniteTimeSpan;
        }

        if (realTime - _polledAt < Often / 2)
        {
            return Often;
        }

        try
        {
            var commits = file.Commits;
            _changedAt = commits == _commits ? _changedAt : realTime;
            _polledAt = realTime;
            Volatile.Write(ref _commits, commits);
            Recalls.Poll(file, commits, now);
            ScanSlice(file, now, realTime);
        }
        catch (Exception error) when (error is DatabaseException or JsonException)
        {
            // Watches are only hints. Actors also poll, and get the error then.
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

    /// <summary>Computes a value that changes when the lock may have room for this process; null while another process
    /// is first in the queue.</summary>
    private int? Sign(LockRow row) => row.Line is [var first, ..] && first.Process != process ? null
        : row.Leases.Aggregate(FileWatch.Free, static (sign, lease) => HashCode.Combine(sign, lease.Id, lease.Permits));
}
