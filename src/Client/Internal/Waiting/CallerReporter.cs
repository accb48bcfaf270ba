using LockActors.Monitoring;

namespace LockActors.Client;

/// <summary>Sums what the callers of a process without lock actors experience in it, and sends that to the lock
/// service now and then. Locks without waits and failures cause no message, and no call waits for a report.</summary>
/// <param name="sender">The transport's way to send a summary.</param>
/// <param name="captureContext">Returns the current caller's context, if the transport has any.</param>
internal sealed class CallerReporter(
    ICallerSummaryRecorder sender, TimeProvider time, Func<ICallerContext?>? captureContext = null)
    : ILocalWaitRecorder, IDisposable
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    /// <summary>Further keys are summed by family, and further families as one.</summary>
    private const int MaxKeys = 32;

    private const int MaxFamilies = 32;

    /// <summary>How long a summary is retried. That outlasts the detection of a crashed silo.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly Lock _gate = new();

    /// <summary>By key, or by family. An entry stays while its summary is in flight, which bounds the calls too.
    /// </summary>
    private readonly Dictionary<(string Name, bool IsFamily), Entry> _entries = [];

    private ITimer? _timer;
    private bool _isDue;
    private bool _isClosed;

    public bool Record(in LocalWait wait)
    {
        lock (_gate)
        {
            if (_isClosed)
            {
                return false;
            }

            var totals = EntryOf_NeedsLock(wait.Key).Totals ??= new();
            totals.AddLocalWait(wait);
            if (wait.HasGivenUp)
            {
                totals.AddFailedWait(wait.Waited, isTimeout: wait.End == LockEventKind.TimedOut);
            }

            Schedule_NeedsLock();
            return false;
        }
    }

    /// <summary>Sends what is left, without waiting for it.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            _isClosed = true;
            _timer?.Dispose();
        }

        Flush();
    }

    /// <summary>Starts sending each entry that has totals, unless its last summary is still in flight.</summary>
    private void Flush()
    {
        List<(Entry Entry, CallerSummary Summary)> due = [];
        lock (_gate)
        {
            _isDue = false;
            foreach (var entry in _entries.Values.Where(static entry => !entry.IsSending))
            {
                due.Add((entry, entry.Unsent ?? entry.TakeSummary()));
                entry.IsSending = true;
            }
        }

        due.ForEach(each => BackgroundWork.Run(() => SendAsync(each.Entry, each.Summary), static _ => { }));
    }

    private Entry EntryOf_NeedsLock(LockKey key)
    {
        var id = (Name: key.Value, IsFamily: false);
        if (!_entries.ContainsKey(id) && _entries.Count >= MaxKeys)
        {
            id = (KeyFamily.Of(key.Value), true);
        }

        if (!_entries.ContainsKey(id) && _entries.Count >= MaxKeys + MaxFamilies)
        {
            id = (CallerSummary.AnyFamily, true);
        }

        return _entries.TryGetValue(id, out var entry)
            ? entry
            : _entries[id] = new(id, key, captureContext?.Invoke()) { GivesUpAt = time.Monotonic() + Patience };
    }

    private void Schedule_NeedsLock()
    {
        if (!_isDue && !_isClosed)
        {
            _isDue = true;
            _timer ??= BackgroundWork.Detach(
                () => time.CreateTimer(_ => Flush(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan));
            _timer.Change(Interval, Timeout.InfiniteTimeSpan);
        }
    }

    private async Task SendAsync(Entry entry, CallerSummary summary)
    {
        var isToRetry = false;
        try
        {
            var isDone = await entry.Context.Call(
                static it => it.sender.RecordAsync(it.Key, it.summary), (sender, entry.Key, summary))
                .ConfigureAwait(false);
            isToRetry = !isDone && time.Monotonic() < entry.GivesUpAt;
        }
        finally
        {
            OnSent(entry, isToRetry ? summary : null);
        }
    }

    /// <param name="unsent">The summary to send again, or null.</param>
    private void OnSent(Entry entry, CallerSummary? unsent)
    {
        lock (_gate)
        {
            entry.IsSending = false;
            entry.Unsent = unsent;
            if (unsent is null)
            {
                entry.GivesUpAt = time.Monotonic() + Patience;
            }

            if (entry is { Totals: null, Unsent: null })
            {
                _entries.Remove(entry.Id);
            }
            else
            {
                Schedule_NeedsLock();
            }
        }
    }

    /// <param name="Key">The key for which the summary is sent.</param>
    /// <param name="Context">The context of that key's first caller, which the application's call filters admit.
    /// </param>
    private sealed record Entry((string Name, bool IsFamily) Id, LockKey Key, ICallerContext? Context)
    {
        /// <summary>Null if nothing has happened since the summary in flight was taken.</summary>
        public KeyFamilyTotals? Totals { get; set; }

        /// <summary>The summary to send again. It stays unchanged, because an earlier copy may have arrived.</summary>
        public CallerSummary? Unsent { get; set; }

        public bool IsSending { get; set; }

        public TimeSpan GivesUpAt { get; set; }

        public CallerSummary TakeSummary()
        {
            var totals = Totals!.Export(Id.IsFamily ? Id.Name : "");
            Totals = null;
            return new(totals, Random.Shared.NextInt64(1, CallerSummary.MaxId));
        }
    }
}
