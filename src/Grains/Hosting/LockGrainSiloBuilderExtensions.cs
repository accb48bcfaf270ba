using System.Runtime.CompilerServices;
using LockActors;
using LockActors.Actors;
using LockActors.Grains;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;

namespace Orleans.Hosting;

/// <summary>Adds lock grains to a silo.</summary>
public static class LockGrainSiloBuilderExtensions
{
    /// <summary>Adds lock grains (<see cref="LockActors.Contracts.ILockGrain"/>) to a silo. They are placed only
    /// on the silos that call it. A cluster of several silos needs an <see cref="ILeaseStore"/>:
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

        AcquireCallerFilter.AddTo(builder.Services);
        LockInterfaceTypeCache.AddTo(builder.Services);
        UnusedStoreWarning.AddTo(builder.Services);
        MembershipWatch.AddTo(builder.Services);
        SiloSettingsMismatchCheck.AddTo(builder.Services);
        StandbyGrainClasses.AddTo(builder.Services);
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
            ServiceDescriptor.Singleton<ILifecycleParticipant<ISiloLifecycle>, LeaseStoreStartupLogger>());
        builder.Services.TryAddEnumerable(
            ServiceDescriptor.Singleton<IConfigurationValidator, LockGrainOptionsValidator>());
        builder.Services.TryAddEnumerable(
            ServiceDescriptor.Singleton<IConfigurationValidator, CrashDetectionWarning>());
        builder.Services.TryAddEnumerable(
            ServiceDescriptor.Singleton<IPostConfigureOptions<LockGrainOptions>, LeaseStoreResolver>());
        return new LockGrainsBuilder(builder);
    }

    /// <summary>Adds lock grains to a silo, with the lease store and the limits of a configuration section.</summary>
    /// <remarks>The section's <c>ProviderType</c> is <c>Memory</c>, <c>Redis</c>, <c>Redlock</c> or
    /// <c>GrainStorage</c>. Redis takes a <c>ConnectionString</c>, a <c>ConnectionName</c> or a <c>ServiceKey</c>, and
    /// Redlock a list of those in <c>Masters</c>. Both need the package <c>LockActors.Redis</c>. For grain storage,
    /// <c>ServiceKey</c> is the name of the storage. Setting <c>Standby</c> to false has the effect of
    /// <see cref="LockGrainsBuilder.DisableStandbys"/>. The other keys are the properties of
    /// <see cref="LockGrainOptions"/> and of the store's options.</remarks>
    /// <param name="builder">The silo builder.</param>
    /// <param name="section">The section, such as <c>builder.Configuration.GetSection("Leases")</c>.</param>
    /// <exception cref="OrleansConfigurationException">The section has no valid <c>ProviderType</c>, or an unknown key.
    /// An invalid value fails the start of the silo.</exception>
    [OverloadResolutionPriority(-1)] // AddLockGrains(null) must stay unambiguous.
    public static LockGrainsBuilder AddLockGrains(this ISiloBuilder builder, IConfigurationSection section)
    {
        ArgumentNullException.ThrowIfNull(section);
        var grains = builder.AddLockGrains();
        new LockGrainsSection(section).ApplyTo(grains);
        return grains;
    }
}
