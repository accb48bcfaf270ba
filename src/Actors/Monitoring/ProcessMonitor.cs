using System.ComponentModel;
using System.Globalization;
using LockActors.Engine;
using LockActors.Monitoring;
using Microsoft.Extensions.Logging;

namespace LockActors.Actors.Monitoring;

/// <summary>Collects the statistics, key histories and events of the locks in one process. Its memory is bounded,
/// however many keys there are.</summary>
/// <remarks>Actors write to it within their turns, and never wait for a reader.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ProcessMonitor
{
    /// <summary>The maximum number of events that one read returns: 1,000.</summary>
    public const int MaxEventsAtOnce = 1_000;

    private const int Stripes = 16;
    private const int MaxBusiestKeys = 5;

    /// <summary>The budget of all key histories, which is about 40 MB.</summary>
    private const int HistoryEntries = 400_000;

    private readonly LockStatisticsStripe[] _stripes = [.. Enumerable.Range(
        0, Stripes).Select(_ => new LockStatisticsStripe())];
    private readonly KeyHistories _saved = new();
    private readonly HistoryBudget _budget = new(HistoryEntries);
    private readonly RecentEventLog _events;
    private readonly TimeProvider _time;
    private readonly TimeSpan _started;
    private readonly ILogger? _audit;

    /// <summary>Creates a monitor.</summary>
    /// <param name="time">The time provider. Default: <see cref="TimeProvider.System"/>.</param>
    /// <param name="source">The name of this process in event positions, which must differ from that of any earlier
    /// process. Default: a name derived from the current time.</param>
    /// <param name="audit">The logger for lost leases. Default: none.</param>
    public ProcessMonitor(TimeProvider? time = null, string? source = null, ILogger? audit = null)
    {
        _audit = audit;
        LongWaits = new(audit, LongWaitLog.DefaultThreshold);
        _time = time ?? TimeProvider.System;
        _started = _time.Monotonic();
        source ??= _time.UnixMicroseconds().ToString("x", CultureInfo.InvariantCulture);
        _events = new RecentEventLog(source, _time);
    }

    /// <summary>The name of this process in event positions.</summary>
    public string Source => _events.Source;

    /// <summary>When this monitor was created.</summary>
    public DateTimeOffset Since => _time.GetUtcNow() - (_time.Monotonic() - _started);

    internal ContentionHistory Contention { get; } = new();

    internal ActorMetrics Metrics
    {
        get => field ??= ActorMetrics.Of(host: null);
        init;
    }

    internal LongWaitLog LongWaits { get; init; }

    /// <summary>Null unless metrics are tagged with derived key families.</summary>
    internal KeyFamilyTags? KeyFamilyTags { get; init; }

    /// <summary>No shorter TTL is suggested, because its leases would not survive a crash of this process.</summary>
    internal TimeSpan ShortestSafeTtl { get; init; }

    /// <summary>Summarizes the locks and the recent activity of the process.</summary>
    /// <param name="actors">The actors of the process.</param>
    public LockOverview Overview(IEnumerable<LockActor> actors)
    {
        ArgumentNullException.ThrowIfNull(actors);
        var (held, waiting, contended) = Count(actors);
        var totals = new LockStatisticsTotals(_time.Monotonic(), _time.Monotonic() - _started);
        foreach (var stripe in _stripes)
        {
            stripe.AddTo(totals);
        }

        var now = _time.GetUtcNow();
        var recent = Contention.ReadAllSince(now - LockOverview.Window);
        return totals.Summarize(now, held, waiting, contended) with
        {
            Wait = recent.Wait.Summarize(),
            Hold = recent.Hold.Summarize(),
        };
    }

    /// <summary>Reports the contention in a window, including the waits and incidents that are not over.</summary>
    internal LockContention ReadContention(ContentionWindow window, IEnumerable<LockActor> actors)
    {
        Contention.Tenants.Add(window.Tenants ?? []);
        var ongoing = new KeyFamilyTable();
        foreach (var actor in actors)
        {
            if (actor.ChargeWaits() is { } incident && window.Overlaps(incident)
                && window.FamilyOf(incident.Key, Contention.Tenants, Contention.Listed) is { } family)
            {
                var isListed = Contention.Listed.Find(incident.Key) is not null;
                ongoing.Of(family, isListed).Add(incident with { IsOngoing = true });
            }
        }

        var report = Contention.Read(window, _time.GetUtcNow());
        report.Add(ongoing);
        return report.Summarize(window, Since);
    }

    /// <summary>Counts the held locks, the waiting requests and the locks that have waiters.</summary>
    /// <param name="actors">The actors of the process.</param>
    public static (int Held, int Waiting, int Contended) Count(IEnumerable<LockActor> actors)
    {
        ArgumentNullException.ThrowIfNull(actors);
        var held = 0;
        var waiting = 0;
        var contended = 0;
        foreach (var actor in actors)
        {
            var (isHeld, waiters) = actor.Tally();
            held += isHeld ? 1 : 0;
            waiting += waiters;
            contended += waiters > 0 ? 1 : 0;
        }

        return (held, waiting, contended);
    }

    /// <summary>Describes the process as a cluster with one member.</summary>
    /// <param name="address">The member's address.</param>
    /// <param name="name">The member's name.</param>
    /// <param name="actors">The actors of the process.</param>
    /// <param name="store">The lease store.</param>
    /// <param name="withMasters">Whether to query the health of the store's masters.</param>
    /// <param name="cancellationToken">Cancels the wait for the masters.</param>
    public async ValueTask<LockCluster> DescribeAsync(
        string address,
        string name,
        IEnumerable<LockActor> actors,
        ILeaseStore store,
        bool withMasters,
        CancellationToken cancellationToken = default)
    {
        var (held, waiting, _) = Count(actors);
        var health = store.Find<ILeaseStoreHealth>();
        var age = withMasters ? ReadAgeAsync(store).AsTask() : null;
        var findings = withMasters ? store.ReadStoreFindingsAsync(cancellationToken).AsTask() : null;
        return new LockCluster
        {
            Members =
            [
                new LockMember
                {
                    Address = address,
                    Name = name,
                    Status = "Active",
                    Answered = true,
                    Since = Since,
                    Held = held,
                    Waiting = waiting,
                    BusiestKeys = waiting == 0 ? null : BusiestKeysOf(actors),
                },
            ],
            Store = health?.Kind ?? "none",
            Masters = health is null || !withMasters
                ? []
                : await health.AskAsync(cancellationToken).ConfigureAwait(false),
            Findings = findings is null ? null : await findings.ConfigureAwait(false),
            StoreAge = age is null ? null : await age.WaitAsync(cancellationToken).ConfigureAwait(false),
        };
    }

    /// <summary>Reads for how long a store has certainly kept its data.</summary>
    internal ValueTask<TimeSpan> ReadAgeAsync(ILeaseStore store) => store.Find<IMayLoseData>()?.ReadAgeAsync()
        ?? new(store.IsDurable ? TimeSpan.MaxValue : _time.Monotonic() - _started);

    /// <summary>Gets the recent events and statistics of a key.</summary>
    /// <param name="key">The key.</param>
    /// <param name="actor">The key's actor, or null if it has none.</param>
    public LockActivity Activity(LockKey key, LockActor? actor)
    {
        var activity = actor?.Activity() ?? _saved.Describe(key) ?? new LockActivity { Key = key.Value };
        return activity.SuggestedTtl < ShortestSafeTtl ? activity with { SuggestedTtl = ShortestSafeTtl } : activity;
    }

    /// <summary>Starts recording events. Recording stops one minute after the result is disposed.</summary>
    public IDisposable Listen() => new EventSubscription(_events);

    /// <summary>Reads the events after a sequence number. Only failures and losses are recorded without
    /// <see cref="Listen"/>.</summary>
    /// <param name="after">The number of the last event that the reader has seen, or null to start at the newest
    /// event.</param>
    /// <param name="max">The maximum number of events. Default and upper limit: <see cref="MaxEventsAtOnce"/>.</param>
    /// <returns>The events in order, the number to continue from, and a lower bound of the number of missed
    /// events.</returns>
    public (IReadOnlyList<LockEvent> Events, long Last, long Missed) Read(
        long? after, int max = MaxEventsAtOnce) => _events.Read(after, Math.Min(max, MaxEventsAtOnce));

    /// <summary>Whether a key without an actor has been in use lately.</summary>
    internal bool WasKeyInUse(LockKey key) => _saved.Contains(key);

    internal KeyHistory Begin(LockKey key) => _saved.Take(key) ?? new KeyHistory(_budget);

    internal void Save(LockKey key, KeyHistory history) => _saved.Save(key, history);

    internal void RecordFault(LockKey key, Exception error)
    {
        if (_audit is not null)
        {
            LockAudit.WriteFault(_audit, key, error);
        }
    }

    /// <summary>Logs that an actor stopped before the lease store removed its released lease. It logs synchronously,
    /// because the process may be about to exit.</summary>
    internal void RecordUndrained(LockKey key)
    {
        if (_audit is not null)
        {
            LockAudit.WriteUndrained(_audit, key);
        }
    }

    internal void RecordOverlong(LockKey key, TimeSpan left, TimeSpan longest)
    {
        if (_audit is not null)
        {
            LockAudit.WriteOverlong(_audit, key, left, longest);
        }
    }

    internal void RecordTokensUsedUp(LockKey key, FencingToken last)
    {
        if (_audit is not null)
        {
            LockAudit.WriteTokensUsedUp(_audit, key, last);
        }
    }

    /// <summary>Counts an event in the metrics and statistics, and passes it to the logs.</summary>
    internal void Record(LockKey key, in HistoryEntry entry, Moment now)
    {
        var fact = entry.Fact;
        Metrics.On(fact, FamilyTagOf(key));
        _stripes[Environment.CurrentManagedThreadId % Stripes].Count(fact, now.Monotonic);
        Contention.Count(key, fact, now);
        if (fact.IsLoss && _audit is not null)
        {
            LockAudit.Write(_audit, key, fact);
        }

        _events.Add(key, entry, now.Monotonic);
    }

    /// <summary>Counts requests that have failed inside another process in the metrics and the overview.</summary>
    /// <param name="key">Their key or its family; the default value for several families.</param>
    internal void CountFailures(LockKey key, LockEventKind kind, long count)
    {
        if (count > 0)
        {
            Metrics.OnFailures(kind, count, FamilyTagOf(key));
            _stripes[Environment.CurrentManagedThreadId % Stripes].CountFailures(kind, count);
        }
    }

    /// <summary>Counts the time of a wait inside a lock client, and its hand-off.</summary>
    internal void Record(in LocalWait wait, Moment now)
    {
        using (Contention.Edit(wait.Key, now, out var family))
        {
            family.AddLocalWait(wait);
        }

        // The lock's actor logs a wait for any other holder, and one that was long at its client's last report.
        if (LongWaits.IsLong(wait.BehindHolder) && !LongWaits.IsLong(wait.Waited - BacklogReport.Interval))
        {
            LongWaits.Write(wait.Key, wait.Waiter, wait.Waited, 1, new(wait.Holder, default, default, null, null), now);
        }
    }

    private string? FamilyTagOf(LockKey key) => Contention.Listed.Find(key.Value) ?? KeyFamilyTags?.Of(key);

    private static string[] BusiestKeysOf(IEnumerable<LockActor> actors) =>
    [
        .. actors.Select(static actor => (actor.Key, actor.Tally().Waiting)).Where(static each => each.Waiting > 0)
            .OrderByDescending(static each => each.Waiting).Take(MaxBusiestKeys).Select(static each => each.Key.Value),
    ];

    private sealed class EventSubscription : IDisposable
    {
        private RecentEventLog? _events;

        public EventSubscription(RecentEventLog events)
        {
            _events = events;
            events.Begin();
        }

        public void Dispose() => Interlocked.Exchange(ref _events, null)?.End();
    }
}
