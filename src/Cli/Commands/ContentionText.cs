using System.Globalization;
using LockActors.Monitoring;
using static System.FormattableString;

namespace LockActors.Cli.Commands;

/// <summary>Formats a contention report: its families, their causes, and the worst incidents.</summary>
internal sealed class ContentionText(TimeZoneInfo zone)
{
    private const int MaxIncidents = 10;

    /// <summary>Scripts read columns by position, so add new ones at the end.</summary>
    private static readonly string[] FamilyColumns =
    [
        "FAMILY", "WAITED", "GRANTS", "WAIT P50", "WAIT P99", "HOLD P50", "HOLD P99", "TIMEOUTS", "LOSSES",
        "UNAVAILABLE", "REJECTED", "REFUSED",
    ];

    private static readonly string[] IncidentColumns =
        ["TIME", "KEY", "HOLDER", "HELD FOR", "WAITERS", "FAILED", "SILO", "TRACE"];

    public string Describe(LockContention report)
    {
        var families = report.Families;
        var incidents = families.SelectMany(static family => family.Incidents)
            .OrderByDescending(static each => each.Severity).Take(MaxIncidents).ToList();
        string[] parts =
        [
            $"{Date(report.From)} to {Date(report.To)}; complete since {Date(report.CompleteSince)}",
            families.Count == 0 ? "no lock was used" : Output.Table(families.Select(RowOf).Prepend(FamilyColumns)),
            string.Join('\n', families.SelectMany(family => CausesOf(report, family))),
            incidents.Count == 0 ? "" : Output.Table(incidents.Select(RowOf).Prepend(IncidentColumns)),
        ];
        return string.Join("\n\n", parts.Where(static part => part != ""));
    }

    private static string NameOf(FamilyContention family) =>
        family.Name == KeyFamily.Other ? "(other)" : DisplayText.Name(family.Name);

    private static string Show(TimeSpan duration) =>
        duration.TotalSeconds < 1 ? Invariant($"{duration.TotalMilliseconds:0}ms") : DurationText.Show(duration);

    private static string Describe(ContentionProblem problem) => problem.Kind switch
    {
        ContentionProblem.Saturated => "timed out, because it was saturated with "
            + Invariant($"{problem.RequestsPerMinute:0} requests and {problem.GrantsPerMinute:0} grants a minute"),
        ContentionProblem.Timeouts => "timed out",
        ContentionProblem.Store => "failed, because the lease store was unavailable",
        ContentionProblem.Silo => "failed, because a silo did not answer",
        ContentionProblem.Overload => "failed, because the lock service was overloaded",
        ContentionProblem.Rejected => "were rejected",
        _ => "failed",
    };

    private static string[] PercentilesOf(DurationSummary summary) =>
        summary.Count == 0 ? ["-", "-"] : [Show(summary.P50), Show(summary.P99)];

    private static string[] RowOf(FamilyContention family) =>
    [
        NameOf(family), Show(family.TimeWaited), $"{family.Grants}", .. PercentilesOf(family.AllWaits ?? family.Wait),
        .. PercentilesOf(family.Hold), $"{family.Timeouts}", $"{family.Losses}",
        .. family.Failures is { } failures
            ? [$"{failures.Unavailable}", $"{failures.Rejected}", $"{failures.Refused}"]
            : new[] { "-", "-", "-" },
    ];

    private string[] RowOf(ContentionIncident incident) =>
    [
        Format(incident.At, "HH:mm:ss"), DisplayText.Name(incident.Key), DisplayText.Name(incident.Holder),
        Show(incident.HeldFor) + (incident.IsOngoing ? "+" : ""), $"{incident.Waiters}", $"{incident.Failed}",
        incident.HolderSilo ?? "-", incident.TraceId ?? "-",
    ];

    private IEnumerable<string> CausesOf(LockContention report, FamilyContention family)
    {
        foreach (var problem in family.Problems)
        {
            yield return $"{problem.Failed} of the requests for {NameOf(family)} {Describe(problem)}, "
                + $"between {Format(problem.From, "HH:mm")} and {Format(problem.To, "HH:mm")}";
        }

        if (family.Holders is [{ WaitShare: > 0 } first, ..])
        {
            yield return Invariant(
                $"{DisplayText.Name(first.Name)} caused {first.WaitShare:0%} of the waiting on {NameOf(family)}");
        }

        if (family.Slowdown is { } slow && family.Holders.MaxBy(static each => each.TimeHeld) is { } holder)
        {
            // The first and the last step also have holds of the usual length.
            var slowest = family.Points.Take(StepOf(slow.To)).Skip(StepOf(slow.From)).Max(static step => step.MeanHold);
            yield return $"the mean hold of {NameOf(family)} rose from {Show(slow.UsualHold)} to {Show(slowest)} "
                + $"between {Format(slow.From, "HH:mm")} and {Format(slow.To, "HH:mm")}; "
                + $"its main holder is {DisplayText.Name(holder.Name)}";
        }

        int StepOf(DateTimeOffset time) => (int)((time - report.From) / report.Step);
    }

    private string Date(DateTimeOffset time) => Format(time, "yyyy-MM-dd HH:mm");

    private string Format(DateTimeOffset time, string format) =>
        TimeZoneInfo.ConvertTime(time, zone).ToString(format, CultureInfo.InvariantCulture);
}
