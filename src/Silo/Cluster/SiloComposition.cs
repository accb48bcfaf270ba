using LockActors.Server.Api;
using LockActors.Server.Security;
using LockActors.Silo.Settings;
using Microsoft.AspNetCore.Connections;
using Npgsql;
using Orleans.Dashboard;

namespace LockActors.Silo.Cluster;

/// <summary>What makes a lock server a silo: Orleans, the lock grains and the service over them.</summary>
internal static class SiloComposition
{
    public static void Compose(WebApplicationBuilder builder, ServerSettings settings)
    {
        var cluster = ReservePorts(builder.Services, settings.Silo);
        builder.Logging.AddFilter("Orleans", LogLevel.Warning);

        // Its first look warns of a deadlock since the machine was booted (seen on 10.4.2).
        builder.Logging.AddFilter("Orleans.Runtime.Watchdog", LogLevel.Error);

        // It warns of each of its own turns that took a second, which on a busy machine are those of every start.
        builder.Logging.AddFilter("Orleans.Runtime.Scheduler", LogLevel.Error);

        // Orleans places grains by way of Polly, which would write lines about each.
        builder.Logging.AddFilter("Polly", LogLevel.Warning);

        // The lease store tells of each failure once, and then of its end.
        builder.Logging.AddFilter("Orleans.Storage", LogLevel.None);

        // A start that fails is told in one line, not by the silo and its lifecycle as well.
        builder.Logging.AddFilter("Orleans.Runtime.Silo", LogLevel.None);
        Telemetry.Add(builder);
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
                });
            if (settings.Store.EffectiveKind == LeaseStoreKind.Postgres)
            {
                PostgresStore.Use(grains, settings);
            }

            silo.AddDashboard().AddOutgoingGrainCallFilter<DashboardPolling>();
            if (!cluster.IsAlone)
            {
                silo.ForwardCallsBeforeLeaving(settings.Drain);
            }
        });
        builder.Services.AddOrleansLockService();
        builder.Services.AddSiloHealth();
        builder.Services.AddHostedService<StartupCheck>();
        builder.Services.AddHostedService<ReadinessGauge>();
        if (cluster.Clustering == ClusteringKind.Redis)
        {
            builder.Services.AddMembershipWatch();
        }
    }

    /// <summary>The dashboard of Orleans and the metrics, for clients that may read everything.</summary>
    public static void MapPages(WebApplication app)
    {
        var pages = app.MapGroup("").RequireAuthorization(Access.ReadAll).WithForeignPages();
        pages.Map("/orleans/{**path}", OrleansDashboard(app.Services));
        pages.MapPrometheusScrapingEndpoint();
    }

    /// <summary>Made ready by its first request, because that compresses its files, which would take a quarter of a
    /// silo's start.</summary>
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

    /// <summary>Why a silo did not start, where the exception alone would not tell what to do.</summary>
    public static ServerHostException? Explain(Exception failure, SiloSettings cluster) => failure switch
    {
        AddressInUseException => new(SiloPorts.InUse(cluster)),
        OrleansConfigurationException => new(failure.Message, ServerHostException.UsageExitCode),
        NpgsqlException => new($"PostgreSQL cannot keep leases: {failure.Message}"),
        _ => MembershipFailure.Explain(failure, cluster),
    };

    /// <summary>Whether another program took a port between its choice and its use.</summary>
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
