using System.Collections.Concurrent;

namespace LockActors.Sqlite;

/// <summary>The one thread of a process that uses the file. Changes that come together are one transaction, and share
/// its flush to disk.</summary>
internal sealed class FileWriter
{
    private const int MostTogether = 1024;

    /// <summary>After so many changes, twice as many rows are swept.</summary>
    private const int SweepEvery = 256;

    /// <summary>SQLite has no queue of writers: one that is busy for so long leaves a gap for the other ones.</summary>
    private static readonly TimeSpan LongestRun = TimeSpan.FromMilliseconds(25);

    private readonly ConcurrentQueue<Change> _changes = new();
    private readonly ManualResetEventSlim _signal = new(false, spinCount: 0);
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly LeaseFile _file;
    private readonly FileWatches _watches;
    private readonly TimeProvider _time;
    private readonly TimeSpan _timeout;
    private volatile bool _isClosing;
    private TimeSpan _runsSince;
    private TimeSpan _wroteAt;

    /// <summary>Processes that live for one lock sweep too.</summary>
    private int _unswept = SweepEvery;

    public FileWriter(LeaseFile file, FileWatches watches, TimeProvider time, TimeSpan timeout)
    {
        _file = file;
        _watches = watches;
        _time = time;
        _timeout = timeout;
        new Thread(Run) { IsBackground = true, Name = "LockActors file" }.UnsafeStart();
    }

    /// <summary>The time of threads and disks, whichever clock leases have.</summary>
    private static TimeSpan RealTime => TimeProvider.System.Monotonic();

    /// <summary>Reads the row of a lock, and writes it if it was changed.</summary>
    /// <param name="key">The lock.</param>
    /// <param name="flushes">Whether a holder will count on the change.</param>
    /// <param name="edit">Gets the row and the time.</param>
    /// <returns>Null once it is committed; otherwise why that is not known.</returns>
    public ValueTask<string?> ChangeAsync(LockKey key, bool flushes, Action<LockRow, TimeSpan> edit) => RunAsync(
        flushes,
        (file, now) =>
        {
            var row = file.Read(key.Value, now);
            edit(row, now);
            if (row.IsChanged)
            {
                file.Write(key.Value, row, now);
            }
        });

    /// <summary>Reads the file within a transaction.</summary>
    /// <param name="read">Gets the file and the time.</param>
    /// <returns>Null once it is done; otherwise why it failed.</returns>
    public ValueTask<string?> ReadAsync(Action<LeaseFile, TimeSpan> read) => RunAsync(flushes: false, read);

    public void Wake() => _signal.Set();

    /// <summary>Makes the changes that have come, and closes the file.</summary>
    public Task CloseAsync()
    {
        _isClosing = true;
        Wake();
        return _ended.Task;
    }

    private async ValueTask<string?> RunAsync(bool flushes, Action<LeaseFile, TimeSpan> work)
    {
        if (_isClosing)
        {
            return $"{_file.Path}: the file is closed";
        }

        var change = new Change(flushes, work, RealTime + _timeout);
        _changes.Enqueue(change);
        Wake();
        await ((Task)change.Task).WaitAsync(_timeout, TimeProvider.System)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return change.Task.IsCompleted ? change.Task.Result : _file.Explain(new TimeoutException());
    }

    private void Run()
    {
        var batch = new List<Change>();
        while (!_isClosing || !_changes.IsEmpty)
        {
            _signal.Reset();
            while (batch.Count < MostTogether && _changes.TryDequeue(out var change))
            {
                batch.Add(change);
            }

            var failure = batch.Count > 0 ? Commit(batch) : null;
            batch.ForEach(change => change.SetResult(failure));
            batch.Clear();
            var nextLook = _watches.Look(_file, _time.Monotonic(), RealTime);
            if (_changes.IsEmpty && !_isClosing)
            {
                _signal.Wait(nextLook);
            }
        }

        _file.Dispose();
        _ended.SetResult();
    }

    private string? Commit(List<Change> batch)
    {
        try
        {
            Begin(batch);

            // Only now, so that no other process has written a later time.
            var now = _time.Monotonic();
            foreach (var change in batch)
            {
                change.Work(_file, now);
            }

            if ((_unswept += batch.Count) >= SweepEvery)
            {
                var rows = 2 * _unswept;
                _unswept = 0;
                _file.Sweep(rows, _time.UnixMicroseconds() - TimeSpan.MicrosecondsPerMinute, now);
            }

            _file.Commit();
            _wroteAt = RealTime;
            return null;
        }
        catch (Exception error)
        {
            _file.RollBack();
            return _file.Explain(error);
        }
    }

    private void Begin(List<Change> batch)
    {
        if (RealTime - _wroteAt > Polling.Interval)
        {
            _runsSince = RealTime;
        }
        else if (RealTime - _runsSince > LongestRun)
        {
            Pause();
        }

        while (!_file.TryBegin(batch.Exists(static change => change.Flushes)))
        {
            if (RealTime > batch[0].Until)
            {
                throw new TimeoutException();
            }

            Pause();
        }
    }

    private void Pause()
    {
        Polling.Pause();
        _runsSince = RealTime;
    }

    private sealed class Change(bool flushes, Action<LeaseFile, TimeSpan> work, TimeSpan until)
        : TaskCompletionSource<string?>(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public bool Flushes => flushes;

        public Action<LeaseFile, TimeSpan> Work => work;

        public TimeSpan Until => until;
    }
}
