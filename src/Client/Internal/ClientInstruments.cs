using System.Diagnostics;
using System.Diagnostics.Metrics;
using LockActors.Wire;

namespace LockActors.Client;

/// <summary>The metrics and traces of the client. A key is never a metric's tag: there may be millions of
/// them.</summary>
internal static class ClientInstruments
{
    private const string OutcomeTag = "lock.outcome";
    private const string ReasonTag = "lock.reason";
    private const string ModeTag = "lock.mode";

    private static readonly Meter Meter = new(LockActorsTelemetry.MeterName);
    private static readonly ActivitySource Source = new(LockActorsTelemetry.ActivitySourceName);

    private static readonly InstrumentAdvice<double> Buckets = new()
    {
        HistogramBucketBoundaries = [0.0001, 0.001, 0.005, 0.01, 0.05, 0.1, 0.5, 1, 5, 10, 30, 60, 300],
    };

    private static readonly Histogram<double> AcquireDuration = Meter.CreateHistogram(
        "lockactors.acquire.duration", "s", "How long a client waited for a lock.", advice: Buckets);

    private static readonly Histogram<double> HoldDuration = Meter.CreateHistogram(
        "lockactors.hold.duration", "s", "How long a client held a lock.", advice: Buckets);

    private static readonly Counter<long> Renewals = Meter.CreateCounter<long>(
        "lockactors.renewals", "{renewal}", "Lease renewals that a client sent.");

    private static readonly Counter<long> Reused = Meter.CreateCounter<long>(
        "lockactors.kept.taken", "{lease}", "Cached leases that a client reused without a round trip.");

    private static readonly Counter<long> Recalled = Meter.CreateCounter<long>(
        "lockactors.kept.recalled", "{lease}", "Cacheable leases that were recalled for another client.");

    private static readonly ObservableGauge<int> Kept = Meter.CreateObservableGauge(
        "lockactors.kept", LeaseCache.CountIdle, "{lease}", "Cached leases that currently have no holder.");

    /// <summary>Whether any listener records acquires.</summary>
    public static bool WatchesAcquires => AcquireDuration.Enabled || Source.HasListeners();

    /// <summary>Exclusive locks have no mode tag, for compatibility with earlier releases.</summary>
    public static Activity? StartAcquire(LockKey key, LockMode mode) =>
        Source.StartActivity("lockactors.acquire", ActivityKind.Client)?.SetTag("lock.key", key.Value)
            .SetTag(ModeTag, WireEnumNames.UnlessExclusive(mode));

    public static void OnAcquired(Activity? activity, LockMode mode, string outcome, TimeSpan waited)
    {
        activity?.SetTag(OutcomeTag, outcome);
        if (AcquireDuration.Enabled)
        {
            AcquireDuration.Record(waited.TotalSeconds, TagsOf(OutcomeTag, outcome, mode));
        }
    }

    public static void OnHeld(LockMode mode, EndReason reason, TimeSpan held)
    {
        if (HoldDuration.Enabled)
        {
            HoldDuration.Record(held.TotalSeconds, TagsOf(ReasonTag, NameOf(reason), mode));
        }
    }

    public static void OnReused() => Reused.Add(1);

    public static void OnRecalled() => Recalled.Add(1);

    public static void OnRenewal(RenewOutcome outcome)
    {
        if (Renewals.Enabled)
        {
            Renewals.Add(1, KeyValuePair.Create<string, object?>(OutcomeTag, NameOf(outcome)));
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
