using LockActors.Wire;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace LockActors.Server.Api;

/// <summary>Runs the readiness health checks, and explains the failing ones.</summary>
internal sealed class Readiness(
    HealthCheckService checks,
    IOptions<LockServerOptions> options,
    ILogger<Readiness> log,
    IHostApplicationLifetime? lifetime = null)
{
    private static readonly ServiceProblem Draining = new()
    {
        Check = LockServerHealthChecks.Draining,
        Reason = "the server is shutting down",
    };

    private readonly CancellationToken _stopping = lifetime?.ApplicationStopping ?? CancellationToken.None;

    /// <summary>Returns the failing checks; empty if the server is ready.</summary>
    public async Task<IReadOnlyList<ServiceProblem>> FailingAsync(CancellationToken cancellationToken)
    {
        if (_stopping.IsCancellationRequested)
        {
            return [Draining];
        }

        var report = await checks.CheckHealthAsync(LockServerHealthChecks.IsOurs, cancellationToken)
            .ConfigureAwait(false);

        // Checks that fail during shutdown are not faults.
        if (_stopping.IsCancellationRequested)
        {
            return [Draining];
        }

        return
        [
            .. report.Entries.Where(static entry => entry.Value.Status != HealthStatus.Healthy)
                .OrderBy(static entry => entry.Key, StringComparer.Ordinal)
                .Select(entry => new ServiceProblem { Check = entry.Key, Reason = ReasonOf(entry.Key, entry.Value) }),
        ];
    }

    /// <summary>Returns the reason that clients see for a failed check. Exception messages go only to the log, because
    /// a library's message may reveal more than dashboard users should see.</summary>
    private string ReasonOf(string name, HealthReportEntry entry)
    {
        if (name != LockServerHealthChecks.Draining)
        {
            log.NotReady(entry.Exception, name, entry.Description);
        }

        if (entry.Exception is OperationCanceledException)
        {
            return $"no answer in {OptionRanges.Show(options.Value.ReadyTimeout)}";
        }

        return string.IsNullOrEmpty(entry.Description) || entry.Description == entry.Exception?.Message
            ? "the check fails; see the log for the cause"
            : entry.Description;
    }
}
