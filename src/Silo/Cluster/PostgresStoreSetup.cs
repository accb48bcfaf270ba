using LockActors.Grains;
using LockActors.Silo.Settings;
using Npgsql;

namespace LockActors.Silo.Cluster;

/// <summary>Stores leases in PostgreSQL, through Orleans' ADO.NET grain storage.</summary>
internal static class PostgresStoreSetup
{
    private const string Name = "postgres";

    private static readonly TimeSpan FenceRetention = TimeSpan.FromHours(1);

    public static void Use(LockGrainsBuilder grains, ServerSettings settings)
    {
        var options = new GrainStorageOptions { InsertsAreExclusive = true };
        options = options with
        {
            CallTimeout = settings.Store.CommandTimeout ?? options.CallTimeout,
        };
        var connections = new PostgresConnections(
            PostgresConnectionString.Read(settings.Store.Postgres, options.CallTimeout).ConnectionString,
            mayPrepare: PostgresConnectionString.Names(
                settings.Store.Postgres, nameof(NpgsqlConnectionStringBuilder.MaxAutoPrepare)));
        grains.StoreIn(Name, options);
        grains.AddAdoNetGrainStorage(Name, storage =>
        {
            storage.Invariant = "Npgsql";
            storage.DataSource = connections;
        });
        grains.Services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>>(
            new PostgresLeaseTables(connections));
        grains.Services.AddHostedService(services => new PostgresRetention(
            connections,
            RetentionOf(settings),
            TimeProvider.System,
            services.GetRequiredService<ILogger<PostgresRetention>>()));
    }

    /// <summary>Returns how long a row is retained after its last write: at least twice the maximum TTL, by which time
    /// its lease has certainly expired.</summary>
    internal static TimeSpan RetentionOf(ServerSettings settings)
    {
        var retention = settings.Store.FenceRetention ?? FenceRetention;
        var least = 2 * settings.Limits.MaxTtl;
        return retention > least ? retention : least;
    }
}
