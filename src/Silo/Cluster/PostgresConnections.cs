using System.Data.Common;
using Npgsql;

namespace LockActors.Silo.Cluster;

/// <summary>The data source for PostgreSQL. It detects a pooler such as PgBouncer at startup, because a pooler may
/// reject or drop the search path and may not support prepared statements.</summary>
/// <param name="given">The connection string, with the schema as its <c>Search Path</c>.</param>
/// <param name="mayPrepare">Whether to prepare statements even through a pooler.</param>
internal sealed class PostgresConnections(string given, bool mayPrepare = false) : DbDataSource
{
    private volatile string _used = given;

    /// <summary>The schema that the connection string asks for.</summary>
    public string Schema { get; } = PostgresTableLocations.FirstOf(
        new NpgsqlConnectionStringBuilder(given).SearchPath ?? "");

    /// <summary>Whether a pooler is in between; known once the first connection was opened.</summary>
    public bool ArePooled { get; private set; }

    /// <summary>The connection string for display, without the password.</summary>
    public override string ConnectionString => Changed(static connection => connection.Password = null);

    /// <summary>Opens the first connection, and adapts later ones if it goes through a pooler.</summary>
    public async Task<NpgsqlConnection> OpenFirstAsync(CancellationToken cancellationToken)
    {
        var connection = await OpenAsync(cancellationToken);
        try
        {
            await using var command = new NpgsqlCommand("SELECT pg_backend_pid()", connection);
            ArePooled = (int?)await command.ExecuteScalarAsync(cancellationToken) != connection.ProcessID;
            if (ArePooled && !mayPrepare)
            {
                _used = Changed(static connection => ForPooler(connection));
            }

            return connection;
        }
        catch
        {
            await connection.DisposeAsync();
            throw;
        }
    }

    protected override DbConnection CreateDbConnection() => new NpgsqlConnection(_used);

    private async Task<NpgsqlConnection> OpenAsync(CancellationToken cancellationToken)
    {
        try
        {
            return (NpgsqlConnection)await OpenConnectionAsync(cancellationToken);
        }
        catch (PostgresException error) when (error.SqlState == PostgresErrorCodes.ProtocolViolation
            && error.MessageText.Contains("search_path", StringComparison.Ordinal))
        {
            // Fall back to the role's own search path.
            _used = Changed(static connection => connection.SearchPath = null);
            return (NpgsqlConnection)await OpenConnectionAsync(cancellationToken);
        }
    }

    /// <summary>Adapts the connection settings to a pooler. Each statement may use a different server connection, which
    /// has no prepared statements and needs no reset.</summary>
    private static void ForPooler(NpgsqlConnectionStringBuilder connection)
    {
        connection.MaxAutoPrepare = 0;
        connection.NoResetOnClose = true;
    }

    private string Changed(Action<NpgsqlConnectionStringBuilder> change)
    {
        var connection = new NpgsqlConnectionStringBuilder(_used);
        change(connection);
        return connection.ConnectionString;
    }
}
