using System.ComponentModel;
using LockActors.Actors;
using LockActors.Redis;
using LockActors.Server;
using LockActors.Silo.OwnRedis;
using LockActors.Silo.Settings;

namespace LockActors.Silo.Cluster;

/// <summary>Registers the lease store that the settings select.</summary>
internal static partial class LeaseStoreSetup
{
    private const int OwnMasters = 3;

    public static void AddLeaseStore(this IServiceCollection services, ServerSettings settings)
    {
        if (settings.Store.EffectiveKind == LeaseStoreKind.None)
        {
            services.AddSingleton<ILeaseStore>(static provider =>
            {
                provider.GetRequiredService<ILogger<NoLeaseStore>>().LeasesInMemory();
                return NoLeaseStore.Instance;
            });
            return;
        }

        services.AddHealthChecks().AddCheck<LeaseStoreHealthCheck>(
            LockServerHealthChecks.Store, tags: [LockServerHealthChecks.Tag]);
        if (settings.Store.EffectiveKind == LeaseStoreKind.Postgres)
        {
            // PostgreSQL is used as grain storage, which SiloComposition adds.
            return;
        }

        if (settings.Store.EffectiveKind == LeaseStoreKind.File)
        {
            services.AddFileStore(settings.Store);
            return;
        }

        var options = settings.Store.ToRedisOptions(settings.Limits);
        if (settings.Store.Masters.Count > 0)
        {
            services.AddRedisLeaseStore(options);
            return;
        }

        try
        {
            var isQuorum = settings.Store.EffectiveKind == LeaseStoreKind.Redlock;
            var servers = OwnRedisServers.Start(isQuorum ? OwnMasters : 1);
            Console.WriteLine($"Redis: {string.Join(", ", servers.EndPoints)} (started here, not persistent)");
            services.AddOwnRedis(servers, options);
        }
        catch (Win32Exception)
        {
            throw new ServerHostException(
                "--store redis or redlock without --redis starts redis-server, which is not on PATH; "
                + "install it, or name yours with --redis HOST:PORT.");
        }
    }

    [LoggerMessage(4015, LogLevel.Information,
        "Leases are in memory, so a restart frees every lock. --store file, redis or postgres keeps them.")]
    private static partial void LeasesInMemory(this ILogger log);

    private static void AddOwnRedis(
        this IServiceCollection services, OwnRedisServers servers, RedisLeaseOptions options)
    {
        // These servers start with the service, so they cannot have lost any leases.
        options = options with { Masters = servers.EndPoints, YoungMasters = YoungMasters.Allow };
        services.AddSingleton(_ => servers);
        services.AddSingleton(provider =>
        {
            // Resolved first, so that the container disposes it last.
            provider.GetRequiredService<OwnRedisServers>();
            return RedisLeaseStores.Create(
                options, provider.GetService<TimeProvider>(), provider.GetService<ILoggerFactory>());
        });
    }
}
