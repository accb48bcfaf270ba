using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace LockActors.Hosting;

/// <summary>Reads a lock that no client acquires, which exercises the whole path to the lease store.</summary>
internal sealed class LockClientHealthCheck(ILockService service) : IHealthCheck
{
    public async Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        try
        {
            await service.GetAsync(LockKey.HealthProbe, cancellationToken).ConfigureAwait(false);
            return HealthCheckResult.Healthy();
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            return new(context.Registration.FailureStatus, error.Message, error);
        }
    }
}
