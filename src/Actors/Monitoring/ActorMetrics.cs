using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;
using LockActors.Engine;
using LockActors.Monitoring;
using LockActors.Wire;
using static LockActors.Actors.ActorInstruments;

namespace LockActors.Actors.Monitoring;

/// <summary>The metrics of a host that grants locks. Lock keys are never tags, because there may be millions of them.
/// </summary>
/// <remarks>Gauges cover the whole process, because an exporter keeps only one value of the meters with one name.
/// </remarks>
internal sealed class ActorMetrics(LockMeter meter)
{
    private const string ReasonTag = "lock.reason";
    private const string FamilyTag = "lock.family";
    private const string ContendedTag = "lock.contended";
    private const string VerbTag = "lock.store.verb";

    private static readonly ConditionalWeakTable<LockMeter, ActorMetrics> ByMeter = [];

    private static readonly string[] LossReasons =
        [.. new[] { LockEventKind.Expired, LockEventKind.Revoked, LockEventKind.Lost }.Select(NameOf)];

    private static readonly string[] FailureReasons =
    [
        .. new[]
        {
            LockEventKind.TimedOut, LockEventKind.Cancelled, LockEventKind.Dropped, LockEventKind.Rejected,
        }.Select(NameOf),
    ];

    private static readonly string[] StoreVerbs =
        [.. Enum.GetValues<StoreVerb>().Where(static verb => verb != StoreVerb.None).Select(NameOf)];

    private static readonly InstrumentAdvice<double> Buckets = new()
    {
        HistogramBucketBoundaries = [0.0001, 0.001, 0.005, 0.01, 0.05, 0.1, 0.5, 1, 5, 10, 30, 60, 300],
    };

    private readonly LockCounter<long> _grants = meter.CreateCounter<long>(
        "lockactors.grants", "{grant}", "Locks that were granted.");

    private readonly LockHistogram _waitDuration = meter.CreateHistogram(
        "lockactors.wait.duration", "s", "How long granted requests waited.", advice: Buckets);

    private readonly LockHistogram _leaseDuration = meter.CreateHistogram(
        "lockactors.lease.duration", "s", "How long leases were held.", advice: Buckets);

    private readonly LockHistogram _recallDuration = meter.CreateHistogram(
        "lockactors.recall.duration",
        "s",
        "How long the recall of a cached lease took.",
        advice: Buckets);

    private readonly LockCounter<long> _losses = meter.CreateCounter<long>(
        "lockactors.leases.lost", "{lease}", "Leases that expired, were revoked or were lost.");

    private readonly LockHistogram _storeDuration = meter.CreateHistogram(
        "lockactors.store.duration", "s", "The duration of lease store calls.", advice: Buckets);

    private readonly LockCounter<long> _storeErrors = meter.CreateCounter<long>(
        "lockactors.store.errors", "{error}", "Changes in the lease store with an unknown outcome.");

    private readonly LockCounter<long> _failures = meter.CreateCounter<long>(
        "lockactors.requests.failed", "{request}", "Requests that ended without the lock.");

    private readonly IDisposable _held = meter.CreateObservableGauge(
        "lockactors.leases.held", () => Of(meter).CountHeld(), "{lease}", "Locks that are held now.");

    private readonly IDisposable _waiters = meter.CreateObservableGauge(
        "lockactors.waiters",
        static () => ActorGauges.Cached(AllActors()).Waiting,
        "{waiter}",
        "Requests that wait now.");

    private readonly IDisposable _longestWait = meter.CreateObservableGauge(
        "lockactors.wait.longest",
        static () => ActorGauges.Cached(AllActors()).LongestWait.TotalSeconds,
        "s",
        "The age of the oldest waiting request.");

    private readonly IDisposable _longestHold = meter.CreateObservableGauge(
        "lockactors.hold.longest",
        static () => MeasureHolds(),
        "s",
        "The age of the oldest hold.");

    /// <summary>Returns the instruments of a host, or else those of the process.</summary>
    public static ActorMetrics Of(IMeterFactory? host) => Of(LockMeter.Of(host));

    private static ActorMetrics Of(LockMeter meter) => ByMeter.GetValue(meter, static meter => new(meter));

    /// <param name="family">The key's family, if metrics are tagged with it.</param>
    public void On(in Fact fact, string? family)
    {
        if (fact.Kind == LockEventKind.Granted)
        {
            var tags = TagsOf(fact.Mode, family);
            _grants.Add(1, tags);
            _waitDuration.Record(fact.Lasted.TotalSeconds, tags);
        }
        else if (fact.IsEnd)
        {
            var reason = KeyValuePair.Create<string, object?>(ReasonTag, NameOf(fact.Kind));
            var tags = TagsOf(fact.Mode, family);
            tags.Add(reason);
            _leaseDuration.Record(fact.Lasted.TotalSeconds, tags);
            if (fact.SinceRecall is { } recalled)
            {
                _recallDuration.Record(recalled.TotalSeconds);
            }

            if (fact.IsLoss)
            {
                // No mode tag: alerts watch for an increase, and the first value of a new series is not an increase.
                _losses.Add(1, reason);
            }
        }
        else if (fact.IsFailure)
        {
            OnFailures(fact.Kind, 1, family);
        }
    }

    public void OnFailures(LockEventKind kind, long count, string? family)
    {
        var tags = TagsOf(LockMode.Exclusive, family);
        tags.Add(ReasonTag, NameOf(kind));
        _failures.Add(count, tags);
    }

    /// <summary>Exclusive leases have no mode tag, because existing dashboards and alerts read that series.</summary>
    private static TagList TagsOf(LockMode mode, string? family)
    {
        var tags = WireEnumNames.UnlessExclusive(mode) is { } name ? new TagList { { ModeTag, name } } : default;
        if (family is not null)
        {
            tags.Add(FamilyTag, family);
        }

        return tags;
    }

    /// <summary>Whether a listener records metrics or traces of lease store calls.</summary>
    public bool IsMeasured => Source.HasListeners() || _storeDuration.Enabled || _storeErrors.Enabled;

    public async ValueTask<StoreReply> MeasureAsync(
        LockKey key, StoreVerb verb, bool isTraced, TimeProvider time, Func<ValueTask<StoreReply>> change)
    {
        var name = NameOf(verb);
        using var activity = isTraced ? Source.StartActivity($"lockactors.store.{name}")?.SetTag("lock.key", key.Value)
            : Source.HasListeners() ? Untraced.Begin()
            : null;
        var begun = time.GetTimestamp();
        var outcome = StoreOutcome.Failed;
        try
        {
            var reply = await change().ConfigureAwait(false);
            outcome = reply.Outcome;
            return reply;
        }
        finally
        {
            var tags = new TagList
            {
                { VerbTag, name },
                { OutcomeTag, outcome.ToString().ToLowerInvariant() },
            };
            _storeDuration.Record(time.GetElapsedTime(begun).TotalSeconds, tags);
            activity?.SetTag(OutcomeTag, outcome.ToString().ToLowerInvariant());
            if (outcome == StoreOutcome.Failed)
            {
                _storeErrors.Add(1, KeyValuePair.Create<string, object?>(VerbTag, name));
                activity?.SetStatus(ActivityStatusCode.Error);
            }
        }
    }

    /// <summary>Runs each time metrics are collected. It also publishes the failure counters at zero, because alerts
    /// watch for an increase, and would miss a counter that first appears at 1.</summary>
    private int CountHeld()
    {
        foreach (var reason in LossReasons)
        {
            _losses.Add(0, KeyValuePair.Create<string, object?>(ReasonTag, reason));
        }

        foreach (var reason in FailureReasons)
        {
            _failures.Add(0, KeyValuePair.Create<string, object?>(ReasonTag, reason));
        }

        foreach (var verb in StoreVerbs)
        {
            _storeErrors.Add(0, KeyValuePair.Create<string, object?>(VerbTag, verb));
        }

        return ActorGauges.Now(AllActors()).Held;
    }

    private static IEnumerable<Measurement<double>> MeasureHolds()
    {
        var gauges = ActorGauges.Cached(AllActors());
        yield return new(
            gauges.LongestHoldTime.TotalSeconds, KeyValuePair.Create<string, object?>(ContendedTag, "false"));
        yield return new(
            gauges.LongestContendedHoldTime.TotalSeconds, KeyValuePair.Create<string, object?>(ContendedTag, "true"));
    }

    private static string NameOf(StoreVerb verb) => verb.ToString().ToLowerInvariant();

    private static string NameOf(LockEventKind kind) => kind switch
    {
        LockEventKind.Released => "released",
        LockEventKind.Expired => "expired",
        LockEventKind.Revoked => "revoked",
        LockEventKind.Lost => "lost",
        LockEventKind.TimedOut => "timedout",
        LockEventKind.Cancelled => "cancelled",
        LockEventKind.Dropped => "dropped",
        _ => "rejected",
    };
}
