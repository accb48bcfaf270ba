using System.Diagnostics.Metrics;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace LockActors.Jobs;

/// <summary>What this instance knows of a job, as metrics and as a health check.</summary>
internal sealed class JobStatus : IHealthCheck, IDisposable
{
    private const string NextRun = "nextRun";
    private const string LastRun = "lastRun";

    private readonly Meter _meter = new(LockActorsTelemetry.MeterName);
    private readonly Lock _gate = new();
    private readonly Dictionary<string, object> _data = [];
    private readonly KeyValuePair<string, object?> _name;
    private readonly Counter<long> _runs;
    private readonly Histogram<double> _duration;
    private string? _problem;

    public JobStatus(string name)
    {
        _name = new("job.name", name);
        _runs = _meter.CreateCounter<long>("lockactors.job.runs", "{run}", "Times at which a job was due.");
        _duration = _meter.CreateHistogram<double>(
            "lockactors.job.duration",
            "s",
            "How long a job ran.",
            advice: new() { HistogramBucketBoundaries = [0.1, 1, 10, 60, 300, 900, 3600, 14400] });
        _meter.CreateObservableGauge("lockactors.job.last", () => Measure(LastRun), "s", "When a job last began.");
        _meter.CreateObservableGauge("lockactors.job.next", () => Measure(NextRun), "s", "When a job is due.");
    }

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
        }
    }

    public void Count(JobOutcome outcome, (DateTimeOffset BegunAt, TimeSpan Duration)? run = null)
    {
        var word = outcome.ToString().ToLowerInvariant();
        var tag = KeyValuePair.Create<string, object?>("job.outcome", word);
        lock (_gate)
        {
            _data["outcome"] = word;
            _problem = outcome is JobOutcome.Succeeded or JobOutcome.Elsewhere or JobOutcome.Cancelled
                ? null
                : $"Last outcome: {word}. The log has the cause.";
            if (run is var (begunAt, duration))
            {
                (_data[LastRun], _data["duration"]) = (begunAt, duration);
                _duration.Record(duration.TotalSeconds, _name, tag);
            }
        }

        _runs.Add(1, _name, tag);
    }

    public Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        lock (_gate)
        {
            var health = _problem is null ? HealthStatus.Healthy : context.Registration.FailureStatus;
            return Task.FromResult(new HealthCheckResult(health, _problem, data: _data.ToDictionary()));
        }
    }

    public void Dispose() => _meter.Dispose();

    private IEnumerable<Measurement<long>> Measure(string name)
    {
        lock (_gate)
        {
            return _data.GetValueOrDefault(name) is DateTimeOffset at ? [new(at.ToUnixTimeSeconds(), _name)] : [];
        }
    }
}
