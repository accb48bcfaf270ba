using System.Data;
using System.Data.Common;
using LockActors.Client;

namespace LockActors.Fencing;

/// <summary>The database table that stores the highest fencing token of each lock, one row for each key. A transaction
/// that first raises its lock's row can neither commit after a later holder's transaction nor overwrite its
/// writes.</summary>
/// <remarks>Tokens are microseconds since 1970, so you can delete the rows of long-unused locks by their
/// token.</remarks>
public sealed class FenceTable
{
    /// <summary>Creates a reference to a fence table, without accessing the database.</summary>
    /// <param name="name">The table name, optionally with a schema: letters, digits, underscores and dots. An
    /// identifier in double quotes keeps its case, and may have any characters. Default: <c>lock_fences</c>.</param>
    /// <param name="dialect">The SQL dialect. Default: null, detected from the connection. Specify it if the connection
    /// is a wrapper.</param>
    /// <exception cref="ArgumentException">The name contains other characters.</exception>
    public FenceTable(string name = "lock_fences", SqlDialect? dialect = null)
    {
        ParsedName = new FenceTableName(name);
        Name = name;
        Dialect = dialect;
    }

    /// <summary>The default fence table, <c>lock_fences</c>.</summary>
    public static FenceTable Default { get; } = new();

    /// <summary>The table's name.</summary>
    public string Name { get; }

    internal FenceTableName ParsedName { get; }

    internal SqlDialect? Dialect { get; }

    /// <summary>Returns the table <c>lock_fences</c> of a schema, which is the same table for every role.</summary>
    /// <param name="schema">The exact name of the schema, without quotes. SQLite ignores it.</param>
    public static FenceTable InSchema(string schema)
    {
        ArgumentException.ThrowIfNullOrEmpty(schema);
        return new($"{FenceTableName.Quote(schema)}.{Default.Name}");
    }

    /// <summary>Creates the table if it does not exist. It is safe to call from several instances at startup, or from a
    /// migration.</summary>
    /// <param name="connection">A connection that may create tables. If it is closed, it is opened for the
    /// call.</param>
    /// <param name="cancellationToken">Cancels the wait for the database.</param>
    public async Task CreateAsync(DbConnection connection, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(connection);
        var wasClosed = connection.State == ConnectionState.Closed;
        if (wasClosed)
        {
            await connection.OpenAsync(cancellationToken).ConfigureAwait(false);
        }

        await using var create = connection.CreateCommand();
        create.CommandText = SqlFor(connection).Create;
        try
        {
            await create.ExecuteNonQueryAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (DbException)
        {
            // If two sessions create the table at the same time, PostgreSQL fails one of them, but the table exists.
            if (!await ExistsAsync(create, cancellationToken).ConfigureAwait(false))
            {
                throw;
            }
        }
        finally
        {
            if (wasClosed)
            {
                await connection.CloseAsync().ConfigureAwait(false);
            }
        }
    }

    /// <summary>Checks a fencing token in a transaction: raises the lock's row to the token, and locks the row until
    /// the transaction ends. Call it before the transaction reads the data that its writes depend on.</summary>
    /// <param name="transaction">The transaction that writes under the lock. Roll it back when this throws.</param>
    /// <param name="key">The lock key.</param>
    /// <param name="token">The holder's fencing token.</param>
    /// <param name="cancellationToken">Cancels the wait for the database.</param>
    /// <exception cref="LockLostException">A later holder has already stored a higher token.</exception>
    /// <exception cref="DbException">The provider's own exception, for example a command timeout because another
    /// transaction locked the row. If the table is missing, <c>Data["LockActors.Advice"]</c> names the call that
    /// creates it.</exception>
    public async Task RaiseAsync(
        DbTransaction transaction, LockKey key, FencingToken token, CancellationToken cancellationToken = default)
    {
        if (!await TryRaiseAsync(transaction, key, token, cancellationToken).ConfigureAwait(false))
        {
            throw new LockLostException(key, EndReason.None);
        }
    }

    /// <summary>The synchronous version of <see cref="RaiseAsync"/>: checks a fencing token in a transaction.</summary>
    /// <param name="transaction">The transaction that writes under the lock. Roll it back when this throws.</param>
    /// <param name="key">The lock key.</param>
    /// <param name="token">The holder's fencing token.</param>
    /// <exception cref="LockLostException">A later holder has already stored a higher token.</exception>
    public void Raise(DbTransaction transaction, LockKey key, FencingToken token)
    {
        _ = SyncCall.Run(RunAsync(NewRaise(transaction, key, token), isAsync: false, CancellationToken.None))
            ?? throw new LockLostException(key, EndReason.None);
    }

    /// <summary>Raises the lock's row, unless it has a higher token.</summary>
    internal Task<bool> TryRaiseAsync(
        DbTransaction transaction, LockKey key, FencingToken token, CancellationToken cancellationToken) =>
        ReturnsRowAsync(NewRaise(transaction, key, token), cancellationToken);

    /// <summary>Whether the lock's row has exactly this token. In a transaction, SQL Server keeps a shared lock on the
    /// row until the transaction ends.</summary>
    internal Task<bool> HasTokenAsync(
        DbConnection connection,
        DbTransaction? transaction,
        LockKey key,
        FencingToken token,
        CancellationToken cancellationToken)
    {
        var locksRow = transaction is not null && DialectOf(connection) == SqlDialect.SqlServer;
        var hint = locksRow ? " WITH (REPEATABLEREAD)" : "";
        var text = $"SELECT token FROM {NameFor(connection)}{hint} WHERE lock_key = @key AND token = @token";
        return ReturnsRowAsync(NewCommand(connection, transaction, text, key, token), cancellationToken);
    }

    internal SqlDialect DialectOf(DbConnection connection) => Dialect ?? FenceSql.DialectOf(connection);

    /// <summary>Runs and disposes of a command on this table. Returns its first value, or null without a row.</summary>
    internal async ValueTask<object?> RunAsync(DbCommand command, bool isAsync, CancellationToken cancellationToken)
    {
        try
        {
            return isAsync
                ? await command.ExecuteScalarAsync(cancellationToken).ConfigureAwait(false)
                : command.ExecuteScalar();
        }
        catch (DbException error) when (MissingFenceTableAdvice.IsCauseOf(error))
        {
            MissingFenceTableAdvice.AddAdvice(error, Name);
            throw;
        }
        finally
        {
            if (isAsync)
            {
                await command.DisposeAsync().ConfigureAwait(false);
            }
            else
            {
                command.Dispose();
            }
        }
    }

    private async Task<bool> ReturnsRowAsync(DbCommand command, CancellationToken cancellationToken) =>
        await RunAsync(command, isAsync: true, cancellationToken).ConfigureAwait(false) is not null;

    private async Task<bool> ExistsAsync(DbCommand probe, CancellationToken cancellationToken)
    {
        probe.CommandText = $"SELECT token FROM {NameFor(probe.Connection!)} WHERE 1 = 0";
        try
        {
            await probe.ExecuteNonQueryAsync(cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (DbException)
        {
            return false;
        }
    }

    internal static void Add(DbCommand command, string name, object value)
    {
        var parameter = command.CreateParameter();
        parameter.ParameterName = name;
        parameter.Value = value;
        command.Parameters.Add(parameter);
    }

    internal static DbConnection ConnectionOf(DbTransaction transaction)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        return transaction.Connection
            ?? throw new InvalidOperationException("The transaction has ended; raise the fence before that.");
    }

    internal DbCommand NewRaise(DbTransaction transaction, LockKey key, FencingToken token)
    {
        var connection = ConnectionOf(transaction);
        return NewCommand(connection, transaction, SqlFor(connection).Raise, key, token);
    }

    internal DbCommand NewCommand(
        DbConnection connection, DbTransaction? transaction, string text, LockKey key, FencingToken token)
    {
        var command = connection.CreateCommand();
        var sql = SqlFor(connection);
        command.Transaction = transaction;
        command.CommandText = text;
        Add(command, "@key", sql.PadsTexts ? FenceSql.WithoutLastBlank(key) : key.Value);
        Add(command, "@token", token.Value);
        if (sql.PadsTexts)
        {
            Add(command, "@before", key.Value);
        }

        return command;
    }

    private FenceSql SqlFor(DbConnection connection) => FenceSql.For(DialectOf(connection), NameFor(connection));

    internal string NameFor(DbConnection connection) => ParsedName.InSql(DialectOf(connection));
}
