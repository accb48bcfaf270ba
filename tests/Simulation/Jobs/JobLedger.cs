using System.Diagnostics.Metrics;
using LockActors.TestKit;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace LockActors.Simulation.Jobs;

/// <summary>Records runs and reports, and checks the rule: each occurrence runs on exactly one instance, or a warning,
/// the metric and the health check say that it did not.</summary>
internal sealed class JobLedger : IDisposable
{
    private const int EndNotRecorded = 8010;

    /// <summary>The wall clock at the simulation's time zero.</summary>
    private static readonly DateTimeOffset Zero = DateTimeOffset.UnixEpoch.AddDays(20_000);

    private readonly JobSimulation _simulation;
    private readonly MeterListener _listener = new();
    private readonly Dictionary<string, HostRecord> _hosts = [];
    private readonly List<Run> _runs = [];
    private readonly HashSet<TimeSpan> _reported = [];
    private readonly HashSet<TimeSpan> _unrecorded = [];
    private readonly List<string> _problems = [];
    private readonly List<string> _trail = [];

    public JobLedger(JobSimulation simulation)
    {
        _simulation = simulation;
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument.Name == "lockactors.job.runs")
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        _listener.SetMeasurementEventCallback<long>(
            (_, count, tags, _) => Count(_hosts[(string)tags[0].Value!], (string)tags[1].Value!, (int)count));
        _listener.Start();
    }

    public string Trail => string.Join('\n', _trail);

    private TimeSpan Now => _simulation.Simulator.Now;

    public void Note(string text) => _trail.Add($"{Now.TotalSeconds,9:0.000} {text}");

    /// <returns>The log of the host.</returns>
    public WarningEvents Add(JobHost host)
    {
        var record = _hosts[$"{host}"] = new HostRecord(host);
        Note($"{host} starts");
        return new WarningEvents((id, text, fields) => OnWarning(record, id, text, fields));
    }

    public Run Begin(JobHost host, DateTimeOffset due)
    {
        Note($"{host} runs the occurrence of {(due - Zero).TotalSeconds}");
        _runs.Add(new Run(host, due - Zero));
        return _runs[^1];
    }

    public JobTally Check(IEnumerable<TimeSpan> occurrences)
    {
        var tally = new JobTally();
        foreach (var due in occurrences)
        {
            var runs = _runs.FindAll(run => run.Due == due);
            var verdict = runs.Count == 1 ? JobVerdict.RunOnce
                : runs.Count > 1 ? runs.SkipLast(1).All(MayBeRepeated) ? JobVerdict.Rerun : JobVerdict.RunTwice
                : _reported.Contains(due) ? JobVerdict.Reported
                : _hosts.Values.Any(record => StayedUp(record.Host, due)) ? JobVerdict.LostInSilence
                : JobVerdict.NoInstanceStayedUp;
            tally.Add(verdict);
            if (verdict is JobVerdict.RunTwice or JobVerdict.LostInSilence
                || (_simulation.IsHealthy && verdict != JobVerdict.RunOnce))
            {
                _problems.Add($"The occurrence of {due.TotalSeconds} is {verdict}.");
            }
        }

        _problems.AddRange(_hosts.Values.Where(static one => one.Host.EndedAt is null && one.Reported != one.Counted)
            .Select(static one => $"{one.Host} warned of {one.Reported} occurrences, and counted {one.Counted}."));
        tally.Problems.AddRange(_problems);
        return tally;
    }

    public void Dispose() => _listener.Dispose();

    /// <summary>With the option, a run is repeated unless it has finished and could record that.</summary>
    private bool MayBeRepeated(Run run) => _simulation.Options.RerunIfInterrupted
        && (run.FinishedAt is not { } finished || run.Host.EndedAt < finished + TimeSpan.FromSeconds(30)
            || _unrecorded.Contains(run.Due) || _hosts[$"{run.Host}"].LostLockAt >= finished);

    private bool StayedUp(JobHost host, TimeSpan due) =>
        host.StartedAt < due - _simulation.ClockError && !(host.EndedAt < due + _simulation.Settling);

    private void OnWarning(HostRecord record, int id, string text, IReadOnlyDictionary<string, object?> fields)
    {
        Note($"{record.Host} warns: {text}");
        if (_simulation.IsHealthy)
        {
            _problems.Add($"A warning without a fault: {text}");
        }

        record.LostLockAt = id == 3001 ? Now : record.LostLockAt;
        if (id == EndNotRecorded)
        {
            _unrecorded.Add((DateTimeOffset)fields["Due"]! - Zero);
        }

        foreach (var due in WarningEvents.OccurrencesOf(id, fields, _simulation.Interval))
        {
            _reported.Add(due - Zero);
            record.Reported++;
        }
    }

    private void Count(HostRecord record, string outcome, int count)
    {
        Note($"{record.Host} counts {count} as {outcome}");
        record.Outcomes++;
        if (outcome is "skipped" or "missed" or "interrupted")
        {
            record.Counted += count;
            _ = CheckHealthAsync(record, outcome);
        }
    }

    private async Task CheckHealthAsync(HostRecord record, string outcome)
    {
        var before = record.Outcomes;
        if (await record.Host.HealthAsync() == HealthStatus.Healthy && record.Outcomes == before)
        {
            _problems.Add($"{record.Host} is healthy at {Now.TotalSeconds:0.000}, after the outcome {outcome}.");
        }
    }

    internal sealed record Run(JobHost Host, TimeSpan Due)
    {
        public TimeSpan? FinishedAt { get; set; }
    }

    private sealed record HostRecord(JobHost Host)
    {
        public int Reported { get; set; }

        public int Counted { get; set; }

        public int Outcomes { get; set; }

        public TimeSpan? LostLockAt { get; set; }
    }
}
