using LockActors.Engine;
using LockActors.Monitoring;

namespace LockActors.Actors.Monitoring;

/// <summary>The totals of each key family in this process: for each minute of the last hour, and for each quarter of an
/// hour before that. It uses the wall clock, so that the histories of several silos can be merged.</summary>
/// <remarks>Thread-safe. Its memory is bounded by <see cref="BytesPerInterval"/> for each of about 165 intervals,
/// or a little more with <see cref="Tenants"/>.</remarks>
internal sealed class ContentionHistory
{
    private const int BytesPerInterval = 80_000;
    private const long MicrosecondsPerMinute = 60_000_000;

    /// <summary>A little longer than a window can ask for, because the clocks of silos differ.</summary>
    private static readonly TimeSpan MinutesKept = ContentionWindow.FineReach + TimeSpan.FromMinutes(4);

    private readonly Lock _gate = new();

    /// <summary>The intervals that are over, by their start. They are replaced instead of changed, so that a report can
    /// read them without holding up the actors.</summary>
    private readonly Dictionary<DateTimeOffset, KeyFamilyTable> _past = [];
    private readonly KeyPartValueCounter _variety = new();
    private KeyFamilyTable _current;
    private long _minute;

    public ContentionHistory() => _current = new(_variety);

    public ListedKeyFamilies Listed { get; set; } = ListedKeyFamilies.None;

    public TenantPrefixes Tenants { get; } = new();

    /// <summary>The summaries that were counted. After a pause, a silo receives every copy that a client has sent.
    /// </summary>
    public RecentlyCountedIds<(int KeyHash, long Id)> Summaries { get; } = new();

    private DateTimeOffset CurrentStart => DateTimeOffset.UnixEpoch.AddMinutes(_minute);

    /// <summary>Locks the history, for a change to the current totals of a key's family.</summary>
    public Lock.Scope Edit(LockKey key, Moment now, out KeyFamilyTotals totals)
    {
        var tenant = Tenants.Of(key.Value);
        var listed = Listed.Find(key.Value, tenant?.Length ?? 0, out var rest);
        var family = listed
            ?? KeyFamily.Of(key.Value, stackalloc char[KeyFamily.MaxLength], tenant?.Length ?? 0, out rest);
        var minute = now.UnixMicroseconds / MicrosecondsPerMinute;
        lock (_gate)
        {
            // Actors read the clock before they get here, so some arrive late.
            if (minute != _minute && minute != _minute - 1)
            {
                Begin_NeedsLock(minute);
            }

            totals = _current.Of(family, tenant, rest, isListed: listed is not null);
            return _gate.EnterScope();
        }
    }

    public void Count(LockKey key, in Fact fact, Moment now)
    {
        if (fact is { IsFailure: true, Kind: not LockEventKind.Rejected })
        {
            CountFailedWait(key, fact, now);
        }

        if (fact is not ({ IsEnd: true } or { Kind: LockEventKind.Granted }))
        {
            return;
        }

        using var edit = Edit(key, now, out var family);
        family.Losses += fact.IsLoss ? 1 : 0;
        if (fact.Kind == LockEventKind.Granted)
        {
            family.AddGrant(fact.Lasted);
        }
        else if (fact.Kind == LockEventKind.Released)
        {
            family.AddRelease(fact.Lasted);
        }

        if (fact.IsEnd)
        {
            family.Holders.Add(HolderGroup.Of(fact.Holder), default, fact.Lasted);
        }
    }

    public void Add(LockKey key, ContentionIncident incident, Moment now)
    {
        using var edit = Edit(key, now, out var family);
        family.Add(incident);
    }

    /// <summary>Adds the intervals of a silo that is shutting down.</summary>
    public void Add(IEnumerable<HistoryInterval> intervals)
    {
        foreach (var interval in intervals)
        {
            var table = interval.ToTable();
            lock (_gate)
            {
                Store_NeedsLock(interval.Start, table);
            }
        }
    }

    /// <summary>Empties the history, and returns its intervals for another silo, the newest first.</summary>
    public IEnumerable<HistoryInterval> TakeAll()
    {
        KeyValuePair<DateTimeOffset, KeyFamilyTable>[] intervals;
        lock (_gate)
        {
            intervals = Intervals();
            _past.Clear();
            _current = new(_variety);
        }

        return intervals.Where(static each => each.Value.Families.Count > 0)
            .OrderByDescending(static each => each.Key)
            .Select(static each => HistoryInterval.Of(each.Key, each.Value));
    }

    /// <summary>Sums the intervals of a window.</summary>
    public KeyFamilyTable Read(ContentionWindow window, DateTimeOffset now)
    {
        var report = new KeyFamilyTable();
        foreach (var (start, interval) in Intervals())
        {
            foreach (var (name, totals) in interval.FamiliesIn(window))
            {
                // An interval is in the future if the clock has stepped back, and no lock has been used since.
                if (window.StepOf(start > now ? now : start) is { } step)
                {
                    report.Of(name, totals.IsListed).AddStep(totals, step, window.Steps);
                }

                // An incident is in the interval of its end, which may be after the window.
                foreach (var incident in totals.Incidents.Where(window.Overlaps))
                {
                    report.Of(name, totals.IsListed).Add(incident);
                }
            }
        }

        return report;
    }

    /// <summary>Sums all families, from the minute of a recent time on.</summary>
    public KeyFamilyTotals ReadAllSince(DateTimeOffset time)
    {
        var all = new KeyFamilyTotals();
        foreach (var (_, interval) in Intervals().Where(each => each.Key + ContentionWindow.FineStep > time))
        {
            interval.Families.Values.ToList().ForEach(all.Add);
        }

        return all;
    }

    private void CountFailedWait(LockKey key, in Fact fact, Moment now)
    {
        var isTimeout = fact.Kind == LockEventKind.TimedOut;
        using var edit = Edit(key, now, out var family);
        if (isTimeout && fact.EndedDuringStoreFailure)
        {
            family.AddFailure(FailureKind.StoreUnavailable, fact.Lasted);
        }
        else if (fact.IsOfLongHeldKey)
        {
            family.Timeouts += isTimeout ? 1 : 0;
        }
        else
        {
            family.AddFailedWait(fact.Lasted, isTimeout);
        }
    }

    private KeyValuePair<DateTimeOffset, KeyFamilyTable>[] Intervals()
    {
        lock (_gate)
        {
            var copy = new KeyFamilyTable();
            copy.Add(_current);
            return [.. _past, new(CurrentStart, copy)];
        }
    }

    private void Begin_NeedsLock(long minute)
    {
        Store_NeedsLock(CurrentStart, _current);
        _minute = minute;
        _current = new(_variety);
        var now = CurrentStart;
        foreach (var (start, interval) in _past.ToList())
        {
            // An interval is in the future if the clock has stepped back.
            var place = start > now ? now
                : now - start > MinutesKept ? ContentionWindow.Floor(start, ContentionWindow.CoarseStep)
                : start;
            if (now - place > ContentionWindow.Retention + ContentionWindow.CoarseStep)
            {
                _past.Remove(start);
            }
            else if (place != start)
            {
                _past.Remove(start);
                Store_NeedsLock(place, interval);
            }
        }
    }

    private void Store_NeedsLock(DateTimeOffset start, KeyFamilyTable interval)
    {
        var sum = new KeyFamilyTable();
        sum.Add(_past.GetValueOrDefault(start) ?? new());
        sum.Add(interval);
        sum.Compact(BytesPerInterval);
        _past[start] = sum;
    }
}
