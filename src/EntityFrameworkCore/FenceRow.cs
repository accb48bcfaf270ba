using System.Buffers.Binary;
using System.Data.Common;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using LockActors.Fencing;

namespace LockActors.EntityFrameworkCore;

/// <summary>The statements that one transaction runs on a lock's row in the fence table.</summary>
/// <remarks>Writing an equal token again would block a nested transaction, and fail a concurrent one that has a
/// snapshot. So a stored token is checked under a row lock that only keeps out writes.</remarks>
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
    /// <param name="isNested">Whether the transaction runs alongside the holder's other transactions. Otherwise they
    /// run one at a time, which parallel tasks under one lock may rely on.</param>
    /// <returns>Null if there is no row, or if the database has no row locks.</returns>
    public async ValueTask<FencingToken?> LockAsync(bool isNested)
    {
        if (LockStatement(isNested) is not { } text)
        {
            return null;
        }

        var command = table.NewCommand(_connection, transaction, text, key, default);
        FenceTable.Add(command, "@hash", HashOf(key));
        return await RunAsync(command).ConfigureAwait(false) is { } stored
            ? new FencingToken(Convert.ToInt64(stored, CultureInfo.InvariantCulture))
            : null;
    }

    private string? LockStatement(bool isNested) => (table.DialectOf(_connection), isNested) switch
    {
        // No row lock of PostgreSQL excludes its own mode and admits FOR SHARE, so an advisory lock does the former.
        (SqlDialect.PostgreSql, false) => $"""
            SELECT token, pg_advisory_xact_lock({TableId} # @hash) FROM {Table} WHERE lock_key = @key FOR SHARE
            """,
        (SqlDialect.PostgreSql, true) => $"SELECT token FROM {Table} WHERE lock_key = @key FOR SHARE",
        (SqlDialect.SqlServer, false) => $"SELECT token FROM {Table} WITH (UPDLOCK) WHERE lock_key = @key",
        (SqlDialect.SqlServer, true) => $"SELECT token FROM {Table} WITH (REPEATABLEREAD) WHERE lock_key = @key",
        _ => null,
    };

    /// <summary>PostgreSQL's expression for the table's object id, which tells the tables of tenants apart.</summary>
    private string TableId => $"'{Table.Replace("'", "''", StringComparison.Ordinal)}'::regclass::oid::bigint";

    private static long HashOf(LockKey key) =>
        BinaryPrimitives.ReadInt64LittleEndian(SHA256.HashData(Encoding.UTF8.GetBytes(key.Value)));

    private ValueTask<object?> RunAsync(DbCommand command) => table.RunAsync(command, isAsync, cancellationToken);
}
