using System.Data;
using System.Data.Common;

namespace LockActors.Fencing;

/// <summary>Begins the transaction of a reader. It commits the token first, which stops earlier writers. It then checks
/// the token again in the transaction, whose snapshot or shared lock on the fence row keeps out later writes, but not
/// other readers.</summary>
internal static class FencedRead
{
    public static async Task<DbTransaction> BeginAsync(
        DbConnection connection, FenceTable table, LockKey key, FencingToken token, CancellationToken cancellationToken)
    {
        // In SQL Server, raising the row again would wait for the other readers.
        if (!await table.HasTokenAsync(connection, null, key, token, cancellationToken).ConfigureAwait(false))
        {
            await CommitTokenAsync(connection, table, key, token, cancellationToken).ConfigureAwait(false);
        }

        var (level, setup) = IsolationOf(table.DialectOf(connection));
        var read = await connection.BeginTransactionAsync(level, cancellationToken).ConfigureAwait(false);
        try
        {
            if (setup is not null)
            {
                await using var command = connection.CreateCommand();
                command.Transaction = read;
                command.CommandText = setup;
                await command.ExecuteNonQueryAsync(cancellationToken).ConfigureAwait(false);
            }

            return await table.HasTokenAsync(connection, read, key, token, cancellationToken).ConfigureAwait(false)
                ? read
                : throw new LockLostException(key, EndReason.None);
        }
        catch
        {
            await read.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>The isolation level of a reader's transaction, and its first statement, if any.</summary>
    private static (IsolationLevel Level, string? Setup) IsolationOf(SqlDialect dialect) => dialect switch
    {
        // Only PostgreSQL would let this transaction write after a later holder has raised the row.
        SqlDialect.PostgreSql => (IsolationLevel.RepeatableRead, "SET TRANSACTION READ ONLY"),

        // Microsoft.Data.Sqlite takes the write lock at every other level. With a shared cache, it also turns this
        // pragma on.
        SqlDialect.Sqlite => (IsolationLevel.ReadUncommitted, "PRAGMA read_uncommitted = 0"),

        // SQL Server would keep another level on the pooled connection, so the check locks the row with a table hint.
        _ => (IsolationLevel.ReadCommitted, null),
    };

    private static async Task CommitTokenAsync(
        DbConnection connection, FenceTable table, LockKey key, FencingToken token, CancellationToken cancellationToken)
    {
        await using var raise = await connection
            .BeginTransactionAsync(IsolationLevel.ReadCommitted, cancellationToken).ConfigureAwait(false);

        // Another reader may have stored the token while this one waited for SQLite's write lock. Without snapshots, a
        // second write would wait until that reader has finished.
        if (table.DialectOf(connection) == SqlDialect.Sqlite
            && await table.HasTokenAsync(connection, raise, key, token, cancellationToken).ConfigureAwait(false))
        {
            return;
        }

        await table.RaiseAsync(raise, key, token, cancellationToken).ConfigureAwait(false);
        await raise.CommitAsync(cancellationToken).ConfigureAwait(false);
    }
}
