using System.Data;
using System.Data.Common;

namespace LockActors.Fencing;

/// <summary>Begins the transaction of a reader. It commits the token first, which stops earlier writers. It then reads
/// from a snapshot that has no later token, so it need not keep the fence row from other readers.</summary>
internal static class FencedRead
{
    public static async Task<DbTransaction> BeginAsync(
        DbConnection connection, FenceTable table, LockKey key, FencingToken token, CancellationToken cancellationToken)
    {
        // In SQL Server, raising the row again would wait for the other readers.
        if (!await table.HasTokenAsync(connection, null, key, token, cancellationToken).ConfigureAwait(false))
        {
            await using var raise = await connection
                .BeginTransactionAsync(IsolationLevel.ReadCommitted, cancellationToken).ConfigureAwait(false);
            await table.RaiseAsync(raise, key, token, cancellationToken).ConfigureAwait(false);
            await raise.CommitAsync(cancellationToken).ConfigureAwait(false);
        }

        // Microsoft.Data.Sqlite turns ReadUncommitted into a serializable transaction that takes no write lock.
        var dialect = table.DialectOf(connection);
        var level = dialect == SqlDialect.Sqlite ? IsolationLevel.ReadUncommitted : IsolationLevel.RepeatableRead;
        var read = await connection.BeginTransactionAsync(level, cancellationToken).ConfigureAwait(false);
        try
        {
            // Only PostgreSQL would let this transaction write after a later holder has raised the row.
            if (dialect == SqlDialect.PostgreSql)
            {
                await using var command = connection.CreateCommand();
                command.Transaction = read;
                command.CommandText = "SET TRANSACTION READ ONLY";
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
}
