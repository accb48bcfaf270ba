using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;
using LockActors.Wire;

namespace LockActors.Client;

/// <summary>The metrics and traces of the client. A key is never a metric's tag: there may be millions of
/// them.</summary>
internal sealed class ClientInstruments(LockMeter meter)
{
    private const string OutcomeTag = "lock.outcome";
    private const string ReasonTag = "lock.reason";
    private const string ModeTag = "lock.mode";

    private static readonly ConditionalWeakTable<LockMeter, ClientInstruments> ByMeter = [];
    private static readonly ActivitySource Source = new(LockActorsTelemetry.ActivitySourceName);

    private static readonly InstrumentAdvice<double> Buckets = new()
    {
        HistogramBucketBoundaries = [0.0001, 0.001, 0.005, 0.01, 0.05, 0.1, 0.5, 1, 5, 10, 30, 60, 300],
    };

    private readonly LockHistogram _acquireDuration = meter.CreateHistogram(
        "lockactors.acquire.duration", "s", "How long a client waited for a lock.", advice: Buckets);

    private readonly LockHistogram _holdDuration = meter.CreateHistogram(
        "lockactors.hold.duration", "s", "How long a client held a lock.", advice: Buckets);

    private readonly LockCounter<long> _renewals = meter.CreateCounter<long>(
        "lockactors.renewals", "{renewal}", "Lease renewals that a client sent.");

    private readonly LockCounter<long> _reused = meter.CreateCounter<long>(
        "lockactors.kept.taken", "{lease}", "Cached leases that a client reused without a round trip.");

    private readonly LockCounter<long> _recalled = meter.CreateCounter<long>(
        "lockactors.kept.recalled", "{lease}", "Cacheable leases that were recalled for another client.");

    private readonly IDisposable _kept = meter.CreateObservableGauge(
        "lockactors.kept", LeaseCache.CountIdle, "{lease}", "Cached leases that currently have no holder.");

    /// <summary>Whether any listener records acquires.</summary>
    public bool WatchesAcquires => _acquireDuration.Enabled || Source.HasListeners();

    /// <summary>Returns the instruments of a host, or else those of the process.</summary>
    public static ClientInstruments Of(IMeterFactory? host) =>
        ByMeter.GetValue(LockMeter.Of(host), static meter => new(meter));

    /// <summary>Starts the span of an acquire. That of an exclusive lock has no mode tag.</summary>
    public static Activity? StartAcquire(LockKey key, LockMode mode) =>
        Source.StartActivity("lockactors.acquire", ActivityKind.Client)?.SetTag("lock.key", key.Value)
            .SetTag(ModeTag, WireEnumNames.UnlessExclusive(mode));

    public void OnAcquired(Activity? activity, LockMode mode, string outcome, TimeSpan waited)
    {
        activity?.SetTag(OutcomeTag, outcome);
        if (_acquireDuration.Enabled)
        {
            _acquireDuration.Record(waited.TotalSeconds, TagsOf(OutcomeTag, outcome, mode));
        }
    }

    public void OnHeld(LockMode mode, EndReason reason, TimeSpan held)
    {
        if (_holdDuration.Enabled)
        {
            _holdDuration.Record(held.TotalSeconds, TagsOf(ReasonTag, NameOf(reason), mode));
        }
    }

    public void OnReused() => _reused.Add(1);

    public void OnRecalled() => _recalled.Add(1);

    public void OnRenewal(RenewOutcome outcome)
    {
        if (_renewals.Enabled)
        {
            _renewals.Add(1, KeyValuePair.Create<string, object?>(OutcomeTag, NameOf(outcome)));
        }
    }

    private static TagList TagsOf(string tag, string value, LockMode mode)
    {
        var tags = new TagList { { tag, value } };
        if (WireEnumNames.UnlessExclusive(mode) is { } name)
        {
            tags.Add(ModeTag, name);
        }

        return tags;
    }

    private static string NameOf(EndReason reason) => reason switch
    {
        EndReason.Released => "released",
        EndReason.Expired => "expired",
        EndReason.Revoked => "revoked",
        _ => "lost",
    };

    private static string NameOf(RenewOutcome outcome) => outcome switch
    {
        RenewOutcome.Renewed => "renewed",
        RenewOutcome.Lost => "lost",
        RenewOutcome.Rejected => "rejected",
        _ => "unavailable",
    };
}
