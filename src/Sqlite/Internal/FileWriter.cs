using System.Collections.Concurrent;

namespace LockActors.Sqlite;

/// <summary>The single thread through which a process uses the lease file. Concurrent changes share one transaction and
/// one flush to disk (group commit).</summary>
internal sealed class FileWriter : IFileWriter
{
    private const int MaxBatchSize = 1024;

    /// <summary>After this many changes, twice as many rows are checked for deletion.</summary>
    private const int SweepEvery = 256;

    /// <summary>After writing for this long, the process pauses to let others write, because SQLite has no queue of
    /// writers.</summary>
    private static readonly TimeSpan LongestRun = TimeSpan.FromMilliseconds(25);

    private readonly ConcurrentQueue<Change> _changes = new();
    private readonly ManualResetEventSlim _signal = new(false, spinCount: 0);
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly LeaseFile _file;
    private readonly TimeProvider _time;
    private readonly TimeSpan _timeout;
    private volatile bool _isClosing;
    private TimeSpan _runsSince;
    private TimeSpan _wroteAt;

    /// <summary>Starts at the threshold, so that short-lived processes sweep too.</summary>
    private int _unswept = SweepEvery;

    public FileWriter(LeaseFile file, FileWatchPoller watches, TimeProvider time, TimeSpan timeout)
    {
        _file = file;
        Watches = watches;
        _time = time;
        _timeout = timeout;
        new Thread(Run) { IsBackground = true, Name = "LockActors file" }.UnsafeStart();
    }

    public FileWatchPoller Watches { get; }

    /// <summary>The real monotonic time, which is independent of the clock that leases use.</summary>
    private static TimeSpan RealTime => TimeProvider.System.Monotonic();

    public ValueTask<string?> ChangeAsync(LockKey key, bool flushes, Action<LockRow, TimeSpan> edit) =>
        RunAsync(flushes, (file, now) => file.Change(key, now, edit));

    public ValueTask<string?> ReadAsync(Action<LeaseFile, TimeSpan> read) => RunAsync(flushes: false, read);

    public void Wake() => _signal.Set();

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
            while (batch.Count < MaxBatchSize && _changes.TryDequeue(out var change))
            {
                batch.Add(change);
            }

            var failure = batch.Count > 0 ? Commit(batch) : null;
            batch.ForEach(change => change.SetResult(failure));
            batch.Clear();
            var nextPoll = Watches.Poll(_file, _time.Monotonic(), RealTime);
            if (_changes.IsEmpty && !_isClosing)
            {
                _signal.Wait(nextPoll);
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

            // Read within the transaction, so that no other process has written a later time.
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
        if (RealTime - _wroteAt > BlockingPoller.Interval)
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
        BlockingPoller.Pause();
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
