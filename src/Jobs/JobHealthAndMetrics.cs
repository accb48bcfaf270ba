using System.Diagnostics.Metrics;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace LockActors.Jobs;

/// <summary>The state of a job in this instance, published as metrics and a health check.</summary>
internal sealed class JobHealthAndMetrics : IHealthCheck, IDisposable
{
    private const string NextRun = "nextRun";
    private const string LastRun = "lastRun";

    private readonly IDisposable[] _gauges;
    private readonly Lock _gate = new();
    private readonly Dictionary<string, object> _data = [];
    private readonly KeyValuePair<string, object?> _name;
    private readonly LockCounter<long> _runs;
    private readonly LockHistogram _duration;
    private readonly LockServiceProbe? _probe;
    private string? _problem;
    private int _problems;

    /// <param name="probe">Probes the job's lock service; null if that cannot be read, or the job is disabled.</param>
    public JobHealthAndMetrics(string name, IMeterFactory? meters, LockServiceProbe? probe)
    {
        var meter = LockMeter.Of(meters);
        _probe = probe;
        _name = new("job.name", name);
        _runs = meter.CreateCounter<long>("lockactors.job.runs", "{run}", "Occurrences of a job.");
        _duration = meter.CreateHistogram(
            "lockactors.job.duration",
            "s",
            "How long a job ran.",
            advice: new() { HistogramBucketBoundaries = [0.1, 1, 10, 60, 300, 900, 3600, 14400] });
        _gauges =
        [
            meter.CreateObservableGauge("lockactors.job.last", () => Measure(LastRun), "s", "When a job last started."),
            meter.CreateObservableGauge("lockactors.job.next", () => Measure(NextRun), "s", "When a job is next due."),
        ];
    }

    /// <summary>The number of problems so far. A success only clears problems that occurred before its attempt
    /// began.</summary>
    public int Problems => Volatile.Read(ref _problems);

    public void Plan(DateTimeOffset due)
    {
        lock (_gate)
        {
            _data[NextRun] = due;
        }
    }

    public void Refuse(string cause)
    {
        lock (_gate)
        {
            _problem = cause;
            _problems++;
        }
    }

    /// <param name="knownProblems"><see cref="Problems"/> when its attempt began.</param>
    /// <param name="occurrences">The number of occurrences with this outcome.</param>
    public void Count(JobResult result, int knownProblems, int occurrences = 1)
    {
        var word = result.Outcome.ToString().ToLowerInvariant();
        var tag = KeyValuePair.Create<string, object?>("job.outcome", word);
        lock (_gate)
        {
            _data["outcome"] = word;
            if (result.Outcome is not (JobOutcome.Succeeded or JobOutcome.Elsewhere or JobOutcome.Cancelled))
            {
                _problem = $"Last outcome: {word}. The log has the cause.";
                _problems++;
            }
            else if (knownProblems == _problems)
            {
                _problem = null;
            }

            if (result.Run is var (begunAt, duration))
            {
                _data[LastRun] = begunAt;
                _data["duration"] = duration;
                _duration.Record(duration.TotalSeconds, _name, tag);
            }
        }

        _runs.Add(occurrences, _name, tag);
    }

    public async Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        var outage = _probe is null
            ? null
            : await _probe.FindOutageAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
        lock (_gate)
        {
            var problem = outage is null ? _problem : $"{_problem} {outage}".TrimStart();
            var health = problem is null ? HealthStatus.Healthy : context.Registration.FailureStatus;
            return new HealthCheckResult(health, problem, data: _data.ToDictionary());
        }
    }

    public void Dispose() => Array.ForEach(_gauges, static gauge => gauge.Dispose());

    private IEnumerable<Measurement<long>> Measure(string name)
    {
        lock (_gate)
        {
            return _data.GetValueOrDefault(name) is DateTimeOffset at ? [new(at.ToUnixTimeSeconds(), _name)] : [];
        }
    }
}
