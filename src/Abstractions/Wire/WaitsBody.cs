using System.ComponentModel;
using System.Text.Json.Serialization;
using LockActors.Monitoring;

namespace LockActors.Wire;

/// <summary>The body of <c>POST /v1/locks/{key}/waits</c>: the waits that have ended inside a client since its last
/// report, or the callers that are still waiting there.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class WaitsBody
{
    internal const long MaxCount = 10_000_000;
    internal const long MaxWaitedMs = 10_000_000_000;
    internal const long MaxReportId = CallerSummary.MaxId;

    internal const string OfKey = "key";
    internal const string OfFamily = "family";
    internal const string OfAll = "all";

    /// <summary>Which keys the report sums up: <c>key</c> for the key in the path, <c>family</c> for several keys of
    /// its family, or <c>all</c> for keys of several families. Default: <c>key</c>.</summary>
    public string? Scope { get; init; }

    /// <summary>The total time that callers spent in the client's queues, from 0 to 10,000,000,000. Required.
    /// </summary>
    public long? WaitedMs { get; init; }

    /// <summary>The number of waits that timed out in the client, from 0 to 10,000,000. Default: 0.</summary>
    public long? Timeouts { get; init; }

    /// <summary>The number of acquires that the client failed because too many were waiting, from 0 to 10,000,000.
    /// Default: 0.</summary>
    public long? Overloaded { get; init; }

    /// <summary>The number of acquires that failed because no server answered, from 0 to 10,000,000. Default: 0.
    /// </summary>
    public long? Unanswered { get; init; }

    /// <summary>A random number from 1 to 9,007,199,254,740,991. A report that is sent again with the same key and
    /// number counts once. Default: 0, with which every copy counts.</summary>
    public long? ReportId { get; init; }

    /// <summary>The waits that ended with a hand-off inside the client; at most 64 items.</summary>
    public IReadOnlyList<WaitCountItem>? HandOffs { get; init; }

    /// <summary>The waits that timed out, were cancelled or failed; at most 64 items.</summary>
    public IReadOnlyList<WaitCountItem>? FailedWaits { get; init; }

    /// <summary>The holders in the client for which its callers waited; at most 16 items.</summary>
    public IReadOnlyList<WaitCauseItem>? Holders { get; init; }

    /// <summary>The callers that are still waiting for the key in the path. Default: unchanged.</summary>
    public BacklogBody? Backlog { get; init; }

    /// <summary>Converts a summary, and cuts each number to its limit.</summary>
    internal static WaitsBody Of(CallerSummary summary)
    {
        var totals = summary.Totals;
        return new()
        {
            Scope = totals.Name switch { "" => null, CallerSummary.AnyFamily => OfAll, _ => OfFamily },
            WaitedMs = Math.Min(WireDurations.Ceiling(totals.TimeWaited), MaxWaitedMs),
            Timeouts = Math.Min(totals.Timeouts, MaxCount),
            Overloaded = Math.Min(totals.Failures?.Overloaded ?? 0, MaxCount),
            Unanswered = Math.Min(totals.Failures?.SiloUnavailable ?? 0, MaxCount),
            ReportId = summary.Id,
            HandOffs = WaitCountItem.Of(totals.Wait),
            FailedWaits = WaitCountItem.Of(totals.FailedWait),
            Holders = WaitCauseItem.Of(totals.Holders),
            Backlog = summary.Backlog is { } backlog ? BacklogBody.Of(backlog) : null,
        };
    }

    /// <returns>The invalid field, or null if all fields are valid.</returns>
    internal LimitViolation? Check() => Scope is not (null or OfKey or OfFamily or OfAll)
        ? new("scope", $"scope must be {OfKey}, {OfFamily} or {OfAll}.")
        : WireLimits.Check("waitedMs", WaitedMs, MaxWaitedMs)
            ?? WireLimits.Check("timeouts", Timeouts ?? 0, MaxCount)
            ?? WireLimits.Check("overloaded", Overloaded ?? 0, MaxCount)
            ?? WireLimits.Check("unanswered", Unanswered ?? 0, MaxCount)
            ?? WireLimits.Check("reportId", ReportId ?? 0, MaxReportId)
            ?? WaitCountItem.Check("handOffs", HandOffs)
            ?? WaitCountItem.Check("failedWaits", FailedWaits)
            ?? WaitCauseItem.Check("holders", Holders)
            ?? Backlog?.Check()
            ?? CheckTotal();

    /// <summary>Converts a valid body.</summary>
    /// <param name="name">The name of the totals, as <see cref="CallerSummary"/> defines it.</param>
    internal CallerSummary Read(string name)
    {
        var (waited, handOffs) = (WireDurations.Read(WaitedMs), WaitCountItem.Read(HandOffs));
        var timeouts = Timeouts ?? 0;
        var failures = new RequestFailures { Overloaded = Overloaded ?? 0, SiloUnavailable = Unanswered ?? 0 };
        var sum = new ContentionPoint { TimeWaited = waited, Grants = handOffs.Count };
        var totals = new FamilyContention
        {
            Name = name,
            Grants = handOffs.Count,
            TimeWaited = waited,
            Timeouts = timeouts,
            Wait = handOffs,
            FailedWait = WaitCountItem.Read(FailedWaits),
            Failures = failures,
            Holders = [.. (Holders ?? []).Select(static holder => holder.Read())],
            Points = [sum with { Timeouts = timeouts, Unavailable = failures.Unavailable }],
        };
        return new(totals, ReportId ?? 0) { Backlog = Backlog?.Read() };
    }

    /// <summary>Checks that the valid lists fit into the total. An acquire that was overloaded or unanswered is among
    /// the failed waits, but was not in a queue.</summary>
    private LimitViolation? CheckTotal()
    {
        var waits = WaitCountItem.LeastTotalMs(HandOffs)
            + WaitCountItem.LeastTotalMs(FailedWaits, skipped: (Overloaded ?? 0) + (Unanswered ?? 0));
        var caused = (Holders ?? []).Sum(static holder => holder.WaitCausedMs!.Value / 2);
        var lists = waits > WaitedMs ? "handOffs and failedWaits" : caused > WaitedMs ? "holders" : null;
        return lists is null
            ? null
            : new("waitedMs", $"waitedMs is {WaitedMs}; it must include the waits in {lists}, which are far longer.");
    }
}
