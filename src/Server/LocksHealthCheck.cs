using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace LockActors.Server;

/// <summary>Checks that the lock service responds to a read-only query.</summary>
internal sealed class LocksHealthCheck(ILockService service, ILocalSilo? silo = null) : IHealthCheck
{
    /// <summary>Reaches every member but matches no lock, so nothing is sorted: no key starts with a control
    /// character.</summary>
    private static readonly LockQuery Nothing = new() { Prefix = "\0", Limit = 1, IsHealthCheck = true };

    public async Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        if (silo?.WhyNotServing is { } cause)
        {
            return HealthCheckResult.Unhealthy(cause);
        }

        try
        {
            await service.ListAsync(Nothing, cancellationToken).ConfigureAwait(false);
            return HealthCheckResult.Healthy();
        }
        catch (LockUnavailableException error)
        {
            return HealthCheckResult.Unhealthy("the lock service does not answer", error);
        }
    }
}
