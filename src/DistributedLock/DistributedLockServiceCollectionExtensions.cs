using LockActors;
using LockActors.Client;
using LockActors.DistributedLock;
using Medallion.Threading;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Registers LockActors as the provider for the DistributedLock library.</summary>
public static class DistributedLockServiceCollectionExtensions
{
    /// <summary>Registers an <see cref="IDistributedLockProvider"/> that uses the application's
    /// <see cref="ILockClient"/>, replacing any existing one. It also registers
    /// <see cref="IDistributedReaderWriterLockProvider"/>,
    /// <see cref="IDistributedUpgradeableReaderWriterLockProvider"/> and <see cref="IDistributedSemaphoreProvider"/>,
    /// unless another library has already done so. If the client has no transport yet, choose one on the returned
    /// builder: <c>UseHttp</c>, <c>UseRedis</c>, <c>UseLocal</c> or <c>UseOrleans</c>.</summary>
    /// <param name="services">The application's service collection.</param>
    /// <param name="configure">Customizes the options of the lock client. Default: none.</param>
    public static LockClientBuilder AddLockActorsDistributedLock(
        this IServiceCollection services, Action<LockClientOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(services);
        services.Replace(ServiceDescriptor.Singleton<IDistributedLockProvider>(NewProvider));

        // Another library's reader-writer locks and semaphores use their own keys. Silently replacing its provider
        // would break mutual exclusion with instances that are not upgraded yet.
        if (services.All(static one => one.ServiceType != typeof(IDistributedReaderWriterLockProvider)))
        {
            services.AddSingleton<IDistributedReaderWriterLockProvider>(NewProvider);
            services.TryAddSingleton<IDistributedUpgradeableReaderWriterLockProvider>(NewProvider);
        }

        services.TryAddSingleton<IDistributedSemaphoreProvider>(NewProvider);
        return services.AddLockClient(configure);
    }

    private static DistributedLockProvider NewProvider(IServiceProvider services) =>
        new(services.GetRequiredService<ILockClient>());
}
