using System.Data.Common;
using System.Globalization;
using LockActors.Fencing;

namespace LockActors.EntityFrameworkCore;

/// <summary>The statements that one transaction runs on a lock's row in the fence table.</summary>
/// <remarks>Writing an equal token again would block a nested transaction, and fail a concurrent one that has a
/// snapshot. So a concurrent context checks a stored token under a row lock that only keeps out writes.
/// </remarks>
internal sealed class FenceRow(
    FenceTable table, DbTransaction transaction, LockKey key, bool isAsync, CancellationToken cancellationToken)
{
    private readonly DbConnection _connection = FenceTable.ConnectionOf(transaction);

    private string Table => table.NameFor(_connection);

    /// <summary>Writes a token unless the row has a higher one, and locks the row exclusively.</summary>
    public async ValueTask<bool> TryRaiseAsync(FencingToken token) =>
        await RunAsync(table.NewRaise(transaction, key, token)).ConfigureAwait(false) is not null;

    /// <summary>Like <see cref="TryRaiseAsync"/>, but on PostgreSQL it does not write a token that a concurrent
    /// transaction has just stored.</summary>
    public async ValueTask<bool> TryStoreAsync(FencingToken token)
    {
        if (table.DialectOf(_connection) != SqlDialect.PostgreSql)
        {
            return await TryRaiseAsync(token).ConfigureAwait(false);
        }

        var text = $"""
            INSERT INTO {Table} AS fence (lock_key, token) VALUES (@key, @token)
            ON CONFLICT (lock_key) DO UPDATE SET token = excluded.token WHERE fence.token < excluded.token;
            SELECT token FROM {Table} WHERE lock_key = @key AND token = @token
            """;
        return await RunAsync(table.NewCommand(_connection, transaction, text, key, token)).ConfigureAwait(false)
            is not null;
    }

    /// <summary>Reads the row's token, and keeps later holders from changing it until the transaction ends.</summary>
    /// <returns>Null if there is no row, or if the database has no row locks.</returns>
    public async ValueTask<FencingToken?> ShareAsync()
    {
        var text = table.DialectOf(_connection) switch
        {
            SqlDialect.PostgreSql => $"SELECT token FROM {Table} WHERE lock_key = @key FOR SHARE",
            SqlDialect.SqlServer => $"SELECT token FROM {Table} WITH (REPEATABLEREAD) WHERE lock_key = @key",
            _ => null,
        };
        var stored = text is null
            ? null
            : await RunAsync(table.NewCommand(_connection, transaction, text, key, default)).ConfigureAwait(false);
        return stored is null ? null : new FencingToken(Convert.ToInt64(stored, CultureInfo.InvariantCulture));
    }

    private ValueTask<object?> RunAsync(DbCommand command) => table.RunAsync(command, isAsync, cancellationToken);
}
