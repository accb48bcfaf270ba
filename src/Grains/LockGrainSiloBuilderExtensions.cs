using LockActors;
using LockActors.Grains;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;

namespace Orleans.Hosting;

/// <summary>Adds lock grains to a silo.</summary>
public static class LockGrainSiloBuilderExtensions
{
    /// <summary>Adds lock grains (<see cref="LockActors.Contracts.ILockGrain"/>) to a silo. They are placed only
    /// on the silos that call it. A cluster of several silos needs an <see cref="LockActors.Actors.ILeaseStore"/>:
    /// without one, a silo that finds another member fails to start with an
    /// <see cref="OrleansConfigurationException"/>.</summary>
    /// <param name="builder">The silo builder.</param>
    /// <param name="configure">Configures the options. Default: null.</param>
    /// <returns>A silo builder that can also select a grain storage for leases, with
    /// <see cref="LockGrainsBuilder.StoreIn"/>.</returns>
    public static LockGrainsBuilder AddLockGrains(this ISiloBuilder builder, Action<LockGrainOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        if (configure is not null)
        {
            builder.Services.Configure(configure);
        }

        WaiterContextFilter.AddTo(builder.Services);
        builder.Services.TryAddSingleton<LockGrainServices>();
        builder.Services.TryAddSingleton<SiloPauseGuard>();
        builder.Services.TryAddSingleton<LocalSilo>();
        builder.Services.TryAddSingleton<ILocalSilo>(static services => services.GetRequiredService<LocalSilo>());
        builder.Services.TryAddEnumerable(ServiceDescriptor.Singleton<ILifecycleParticipant<ISiloLifecycle>, LocalSilo>(
            static services => services.GetRequiredService<LocalSilo>()));
        builder.Services.TryAddSingleton<PeerVersions>();
        builder.Services.TryAddSingleton<IPeerVersions>(
            static services => services.GetRequiredService<PeerVersions>());
        builder.Services.TryAddEnumerable(
            ServiceDescriptor.Singleton<ILifecycleParticipant<ISiloLifecycle>, SingleSiloGuard>());
        builder.Services.TryAddEnumerable(
            ServiceDescriptor.Singleton<ILifecycleParticipant<ISiloLifecycle>, SiloSettingsMismatchCheck>());
        builder.Services.TryAddEnumerable(
            ServiceDescriptor.Singleton<IConfigurationValidator, LockGrainOptionsValidator>());
        builder.Services.TryAddEnumerable(
            ServiceDescriptor.Singleton<IConfigurationValidator, CrashDetectionWarning>());
        builder.Services.TryAddEnumerable(
            ServiceDescriptor.Singleton<IPostConfigureOptions<LockGrainOptions>, LeaseStoreResolver>());
        return new LockGrainsBuilder(builder);
    }
}
