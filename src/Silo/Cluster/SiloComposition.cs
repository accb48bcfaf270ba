using LockActors.Server.Api;
using LockActors.Server.Security;
using LockActors.Silo.Demo;
using LockActors.Silo.Settings;
using Microsoft.AspNetCore.Connections;
using Npgsql;
using Orleans.Dashboard;

namespace LockActors.Silo.Cluster;

/// <summary>Composes the lock server's silo: Orleans, the lock grains, and the lock service on top of them.</summary>
internal static class SiloComposition
{
    public static void Compose(WebApplicationBuilder builder, ServerSettings settings)
    {
        var cluster = ReservePorts(builder.Services, settings.Silo);
        builder.Logging.AddFilter("Orleans", LogLevel.Warning);

        // Its first check warns of a stall since the machine booted (seen on 10.4.2).
        builder.Logging.AddFilter("Orleans.Runtime.Watchdog", LogLevel.Error);

        // It warns of every turn that takes a second, which happens at every start on a busy machine.
        builder.Logging.AddFilter("Orleans.Runtime.Scheduler", LogLevel.Error);

        // Orleans uses Polly for grain placement, which would log each placement.
        builder.Logging.AddFilter("Polly", LogLevel.Warning);

        // The lease store logs each outage and its end once.
        builder.Logging.AddFilter("Orleans.Storage", LogLevel.None);

        // A failed start is reported in one line, not also by the silo and its lifecycle.
        builder.Logging.AddFilter("Orleans.Runtime.Silo", LogLevel.None);
        TelemetrySetup.Add(builder);
        builder.Services.AddLeaseStore(settings);
        builder.UseOrleans(silo =>
        {
            var grains = silo
                .AddActivityPropagation()
                .UseCluster(cluster)
                .AddLockGrains(options =>
                {
                    options.Limits = settings.Limits;
                    options.LongHeld = settings.Metrics.LongHeld;
                    options.LongWaitThreshold = settings.Log.LongWaitThreshold;
                    options.TagMetricsWithKeyFamily = settings.Metrics.TagWithKeyFamily;
                    options.KeyFamilies = settings.Metrics.KeyFamilies;
                    options.MaxRecurringKeys = cluster.MaxRecurringKeys;
                });
            if (settings.Store.EffectiveKind == LeaseStoreKind.Postgres)
            {
                PostgresStoreSetup.Use(grains, settings);
            }

            if (!cluster.Standby)
            {
                grains.DisableStandbys();
            }

            silo.AddDashboard().AddOutgoingGrainCallFilter<DashboardPollingShutdown>();
            if (!cluster.IsAlone)
            {
                silo.ForwardCallsBeforeLeaving(settings.Drain);
            }
        });
        builder.Services.AddOrleansLockService();
        builder.Services.AddSiloHealth();
        builder.Services.AddHostedService<StartupReadinessCheck>();
        builder.Services.AddHostedService<ReadinessGauge>();
        if (cluster.Clustering == ClusteringKind.Redis)
        {
            builder.Services.AddMembershipWatch();
            builder.Services.AddHostedService<MembershipTableGauge>();
        }

        builder.Services.AddDemo(settings);
    }

    /// <summary>Maps the Orleans Dashboard and the metrics endpoint, for clients that may read all locks.</summary>
    public static void MapPages(WebApplication app)
    {
        var pages = app.MapGroup("").RequireAuthorization(AccessRule.ReadAll.PolicyName).WithThirdPartyPages();
        pages.Map("/orleans/{**path}", OrleansDashboard(app.Services));
        pages.MapPrometheusScrapingEndpoint();
    }

    /// <summary>Initializes the Orleans Dashboard on its first request, because compressing its files would take a
    /// quarter of the silo's startup time.</summary>
    private static RequestDelegate OrleansDashboard(IServiceProvider services)
    {
        var pages = new Lazy<RequestDelegate>(() =>
        {
            var branch = new ApplicationBuilder(services);
            branch.UseRouting().UseEndpoints(static endpoints => endpoints.MapOrleansDashboard("/orleans"));
            branch.Run(ServerRoutes.RefusePathAsync);
            return branch.Build();
        });
        return context =>
        {
            // Otherwise the branch runs the endpoint that led here, and none of its own.
            context.SetEndpoint(null);
            return pages.Value(context);
        };
    }

    /// <summary>Explains a startup failure whose exception alone would not tell the operator what to do.</summary>
    public static ServerHostException? Explain(Exception failure, SiloSettings cluster) => failure switch
    {
        AddressInUseException => new(SiloPorts.InUse(cluster)),
        OrleansConfigurationException => new(failure.Message, ServerHostException.UsageExitCode),
        NpgsqlException => new($"PostgreSQL cannot store leases: {failure.Message}"),
        _ => MembershipConnectionError.Explain(failure, cluster),
    };

    /// <summary>Whether another program took a port between its reservation and its use.</summary>
    public static bool LostItsPorts(Exception failure, SiloSettings cluster) =>
        cluster.MayMovePorts && failure is AddressInUseException;

    private static SiloSettings ReservePorts(IServiceCollection services, SiloSettings cluster)
    {
        var ports = SiloPorts.Reserve(cluster);
        services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>>(provider =>
        {
            ports.LogWhenStarted(
                provider.GetRequiredService<IHostApplicationLifetime>(),
                provider.GetRequiredService<ILogger<SiloPorts>>());
            return ports;
        });
        return cluster with { SiloPort = ports.Silo, GatewayPort = ports.Gateway };
    }
}
