using Npgsql;

namespace LockActors.Silo.Cluster;

internal sealed partial class PostgresLeaseTables
{
    /// <summary>Updates the stored SQL statements. Those of earlier releases do not name their schema, and a pooler may
    /// have connections with another search path.</summary>
    private static async Task RenewStatementsAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        try
        {
            await RunAsync(connection, Script(), cancellationToken);
        }
        catch (PostgresException error) when (error.SqlState == PostgresErrorCodes.InsufficientPrivilege)
        {
            // Tables that another role set up still work, as long as the pooler has no such connections.
        }
    }
}
