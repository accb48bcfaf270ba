using Npgsql;

namespace LockActors.Silo.Cluster;

/// <summary>Creates the tables of <c>--store postgres</c> where they are missing, before the storage asks for
/// them.</summary>
/// <param name="connections">Where.</param>
internal sealed class PostgresSchema(PostgresConnections connections) : ILifecycleParticipant<ISiloLifecycle>
{
    /// <summary>Silos that start together do not create the same twice. Any number will do.</summary>
    private const long Turn = 0x10C4AC70;

    public void Participate(ISiloLifecycle lifecycle) => lifecycle.Subscribe(
        nameof(PostgresSchema), ServiceLifecycleStage.RuntimeStorageServices, CreateAsync);

    internal async Task CreateAsync(CancellationToken cancellationToken)
    {
        await using var connection = await connections.OpenFirstAsync(cancellationToken);
        await using var transaction = await connection.BeginTransactionAsync(cancellationToken);
        await RunAsync(connection, $"SELECT pg_advisory_xact_lock({Turn})", cancellationToken);
        var layout = await PostgresLayout.ReadAsync(connection, cancellationToken);
        var schema = layout.Choose(connections.Schema);
        var quoted = PostgresLayout.Quote(schema);
        await RunAsync(connection, $"SET LOCAL search_path = {quoted}", cancellationToken);
        if (!layout.WithTables.Contains(schema))
        {
            await RunAsync(connection, $"CREATE SCHEMA IF NOT EXISTS {quoted}", cancellationToken);
            await RunAsync(connection, Script(), cancellationToken);
        }
        else if (connections.ArePooled)
        {
            await RenewStatementsAsync(connection, cancellationToken);
        }

        await transaction.CommitAsync(cancellationToken);
    }

    /// <summary>Those of earlier releases do not name their schema, and a pooler may have connections that look for it
    /// elsewhere.</summary>
    private static async Task RenewStatementsAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        try
        {
            await RunAsync(connection, Script(), cancellationToken);
        }
        catch (PostgresException error) when (error.SqlState == PostgresErrorCodes.InsufficientPrivilege)
        {
            // What another role has set up works as long as the pooler has no such connections.
        }
    }

    private static async Task RunAsync(NpgsqlConnection connection, string sql, CancellationToken cancellationToken)
    {
        await using var command = new NpgsqlCommand(sql, connection);
        await command.ExecuteNonQueryAsync(cancellationToken);
    }

    private static string Script()
    {
        using var stream = typeof(PostgresSchema).Assembly.GetManifestResourceStream("postgres.sql")!;
        return new StreamReader(stream).ReadToEnd();
    }
}
