using LockActors.Monitoring;

namespace LockActors.Client;

/// <summary>Sums the waits that have ended inside a process without lock actors, until the lock service has them. Its
/// <see cref="WaitReporter"/> guards it.</summary>
/// <param name="captureContext">Returns the current caller's context, if the transport has any.</param>
internal sealed class FinishedWaits(TimeProvider time, Func<ICallerContext?>? captureContext)
{
    /// <summary>Further keys are summed by family, and further families as one.</summary>
    private const int MaxKeys = 32;

    private const int MaxFamilies = 32;

    /// <summary>How long waits are summed before they are reported: two intervals of the reporter, whose timer may fire
    /// a little early.</summary>
    private static readonly TimeSpan CollectFor = 1.95 * BacklogReport.Interval;

    /// <summary>How long a summary is retried. That outlasts the detection of a crashed silo.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    /// <summary>By key, or by family. An entry stays while its summary is in flight, which bounds the calls too.
    /// </summary>
    private readonly Dictionary<(string Name, bool IsFamily), Entry> _entries = [];

    private TimeSpan? _dueAt;

    public bool HasNews => _dueAt is not null;

    public bool IsDue => _dueAt is { } at && time.Monotonic() >= at;

    public void Add(in LocalWait wait)
    {
        var totals = EntryOf(wait.Key).Totals ??= new();
        totals.AddLocalWait(wait);
        if (wait.HasGivenUp)
        {
            totals.AddFailedWait(wait.Waited, isTimeout: wait.End == LockEventKind.TimedOut);
        }

        _dueAt ??= time.Monotonic() + CollectFor;
    }

    /// <summary>Takes a report from each entry, unless its last one is still in flight.</summary>
    /// <returns>With each report, the action that gets whether it need not be sent again.</returns>
    public List<(WaitReport Report, Action<bool> OnSent)> TakeReports()
    {
        _dueAt = null;
        List<(WaitReport, Action<bool>)> due = [];
        foreach (var entry in _entries.Values.Where(static entry => !entry.IsSending))
        {
            var summary = entry.Unsent ?? entry.TakeSummary();
            entry.IsSending = true;
            due.Add((new(entry.Key, summary, entry.Context), isDone => OnSent(entry, summary, isDone)));
        }

        return due;
    }

    private Entry EntryOf(LockKey key)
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

    private void OnSent(Entry entry, CallerSummary summary, bool isDone)
    {
        var now = time.Monotonic();
        entry.IsSending = false;
        entry.Unsent = isDone || now >= entry.GivesUpAt ? null : summary;
        if (entry.Unsent is null)
        {
            entry.GivesUpAt = now + Patience;
        }

        if (entry is { Totals: null, Unsent: null })
        {
            _entries.Remove(entry.Id);
        }
        else
        {
            _dueAt ??= now + CollectFor;
        }
    }

    /// <param name="Key">The key for which the summary is sent.</param>
    /// <param name="Context">The context of that key's first caller.</param>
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
