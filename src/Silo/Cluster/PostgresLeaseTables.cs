using Npgsql;

namespace LockActors.Silo.Cluster;

/// <summary>Creates the tables for <c>--store postgres</c> if they are missing, before grain storage uses
/// them.</summary>
internal sealed partial class PostgresLeaseTables(PostgresConnections connections)
    : ILifecycleParticipant<ISiloLifecycle>
{
    /// <summary>An arbitrary advisory lock id, which serializes silos that start at the same time.</summary>
    private const long AdvisoryLockId = 0x10C4AC70;

    public void Participate(ISiloLifecycle lifecycle) => lifecycle.Subscribe(
        nameof(PostgresLeaseTables), ServiceLifecycleStage.RuntimeStorageServices, CreateAsync);

    internal async Task CreateAsync(CancellationToken cancellationToken)
    {
        await using var connection = await connections.OpenFirstAsync(cancellationToken);
        await using var transaction = await connection.BeginTransactionAsync(cancellationToken);
        await RunAsync(connection, $"SELECT pg_advisory_xact_lock({AdvisoryLockId})", cancellationToken);
        var layout = await PostgresTableLocations.ReadAsync(connection, cancellationToken);
        var schema = layout.Choose(connections.Schema);
        var quoted = PostgresTableLocations.Quote(schema);
        await RunAsync(connection, $"SET LOCAL search_path = {quoted}", cancellationToken);
        if (!layout.WithTables.Contains(schema))
        {
            // This statement needs a right on the database even if the schema exists.
            if (!layout.Searched.Contains(schema))
            {
                await RunAsync(connection, $"CREATE SCHEMA IF NOT EXISTS {quoted}", cancellationToken);
            }

            await RunAsync(connection, Script(), cancellationToken);
        }
        else if (connections.ArePooled)
        {
            await RenewStatementsAsync(connection, cancellationToken);
        }

        await transaction.CommitAsync(cancellationToken);
    }

    private static async Task RunAsync(NpgsqlConnection connection, string sql, CancellationToken cancellationToken)
    {
        await using var command = new NpgsqlCommand(sql, connection);
        await command.ExecuteNonQueryAsync(cancellationToken);
    }

    private static string Script()
    {
        using var stream = typeof(PostgresLeaseTables).Assembly.GetManifestResourceStream("postgres.sql")!;
        return new StreamReader(stream).ReadToEnd();
    }
}
