using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace LockActors.Silo.Hosting;

/// <summary>Reports a server as not ready once it has begun to shut down, although it serves requests until the drain
/// delay has elapsed.</summary>
internal sealed class DrainHealthCheck(DrainState drain) : IHealthCheck
{
    public Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context, CancellationToken cancellationToken = default) => Task.FromResult(drain.Began
            ? HealthCheckResult.Unhealthy("the server is shutting down")
            : HealthCheckResult.Healthy());
}
