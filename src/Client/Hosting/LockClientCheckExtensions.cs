using LockActors;
using LockActors.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds the lock client to the health checks of an application.</summary>
public static class LockClientCheckExtensions
{
    /// <summary>Adds a health check that fails while the lock client's service does not respond. It is degraded
    /// while Redis refuses leases or evicts keys, or too few masters of a quorum can vote. Its description gives the
    /// cause.</summary>
    /// <param name="builder">The health checks builder.</param>
    /// <param name="name">The name of the check. Default: <c>lock-client</c>.</param>
    /// <param name="client">The name of a named lock client. Default: null, the default client.</param>
    /// <param name="timeout">The timeout of the check. Default: 2 s.</param>
    public static IHealthChecksBuilder AddLockClientCheck(
        this IHealthChecksBuilder builder, string name = "lock-client", string? client = null, TimeSpan? timeout = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder.Add(new HealthCheckRegistration(
            name,
            provider => new LockClientHealthCheck(client is null
                ? provider.GetRequiredService<ILockService>()
                : provider.GetRequiredKeyedService<ILockService>(client)),
            failureStatus: null,
            tags: null,
            timeout ?? TimeSpan.FromSeconds(2)));
    }
}
