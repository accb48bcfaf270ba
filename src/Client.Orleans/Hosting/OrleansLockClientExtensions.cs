using System.Runtime.CompilerServices;
using LockActors;
using LockActors.Client.Orleans;
using LockActors.Monitoring;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Messaging;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Configures the lock client to use the lock grains of an Orleans cluster.</summary>
public static class OrleansLockClientExtensions
{
    private const string Add = "AddOrleansLockService()";
    private const string Choose = "UseOrleans()";

    private static readonly TimeSpan ShortRefresh = TimeSpan.FromSeconds(2);

    /// <summary>Registers <see cref="OrleansLockService"/> as the <see cref="ILockService"/>. The application must be a
    /// silo, or add the Orleans client itself (package <c>Microsoft.Orleans.Client</c>,
    /// <c>UseOrleansClient</c>).</summary>
    /// <param name="services">The application's service collection.</param>
    /// <param name="options">The options. Default: the defaults of <see cref="OrleansLockOptions"/>.</param>
    /// <exception cref="InvalidOperationException">Another <see cref="ILockService"/> is already registered, or the
    /// application does not reference Orleans.</exception>
    public static IServiceCollection AddOrleansLockService(
        this IServiceCollection services, OrleansLockOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(services);
        return Use(new LockClientBuilder(services), Add, options).Services;
    }

    /// <summary>Configures the lock client to use the lock grains of an Orleans cluster. The application must be a
    /// silo, or add the Orleans client itself (package <c>Microsoft.Orleans.Client</c>,
    /// <c>UseOrleansClient</c>).</summary>
    /// <param name="builder">The builder that <c>AddLockClient()</c> returned.</param>
    /// <param name="options">The options. Default: the defaults of <see cref="OrleansLockOptions"/>.</param>
    /// <exception cref="InvalidOperationException">The client already has a transport, or the application does not
    /// reference Orleans.</exception>
    public static LockClientBuilder UseOrleans(this LockClientBuilder builder, OrleansLockOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return Use(builder, Choose, options);
    }

    private static LockClientBuilder Use(LockClientBuilder builder, string transport, OrleansLockOptions? options)
    {
        if (options is null && builder.HasChosen(Add, Choose))
        {
            return builder;
        }

        var services = builder.Services;
        services.TryAddSingleton(TimeProvider.System);
        services.TryAddTransient(static _ => new ShutdownHook());
        services.TryAddSingleton(provider => new HostedServices(provider, services));
        if (builder.Name is null)
        {
            services.TryAddSingleton<ILockMonitor>(static provider => new OrleansLockMonitor(
                provider.GetRequiredService<IGrainFactory>(), provider.GetRequiredService<TimeProvider>()));
        }

        ShortenGatewayRefresh(services, transport);
        SiloStopHook.AddTo(services);
        return builder.UseService(transport, provider => OrleansLockService.CreateFor(provider, options));
    }

    /// <summary>Shortens the gateway list refresh period. A client keeps routing calls to a hung silo with open
    /// connections until the next refresh, by default for a minute.</summary>
    private static void ShortenGatewayRefresh(IServiceCollection services, string transport)
    {
        try
        {
            ConfigureGateways(services);
        }
        catch (FileNotFoundException error)
        {
            throw new InvalidOperationException(
                $"{transport} needs Orleans in the application: add the package Microsoft.Orleans.Client, or in a silo "
                + "Microsoft.Orleans.Server.",
                error);
        }
    }

    /// <summary>The first use of Orleans.Core, which this package does not bring along. The assembly is loaded when
    /// this method is compiled, so it must not be inlined into its caller.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static void ConfigureGateways(IServiceCollection services)
    {
        var soon = new ConfigureOptions<GatewayOptions>(gateways =>
        {
            if (!HasStaticGateways(services))
            {
                gateways.GatewayListRefreshPeriod = ShortRefresh;
            }
        });

        // Inserted first, so that the application's own setting overrides it wherever it is registered.
        services.Insert(0, ServiceDescriptor.Singleton<IConfigureOptions<GatewayOptions>>(soon));
        GatewayBackoff.AddTo(
            services,
            provider => !HasStaticGateways(services) && provider.GetRequiredService<IOptions<GatewayOptions>>()
                .Value.GatewayListRefreshPeriod == ShortRefresh);
    }

    /// <summary>Orleans also uses the refresh period for how long it avoids a gateway that it could not connect to. A
    /// static list never drops that gateway, so a short period would only make calls wait for it again and
    /// again.</summary>
    /// <remarks>Reads the registration, because the provider itself depends on the options that are being
    /// configured.</remarks>
    private static bool HasStaticGateways(IServiceCollection services) =>
        services.LastOrDefault(static service =>
            !service.IsKeyedService && service.ServiceType == typeof(IGatewayListProvider))
        ?.ImplementationType == typeof(StaticGatewayListProvider);
}
