using System.Data;
using System.Data.Common;
using System.Text.RegularExpressions;

namespace LockActors.Fencing;

/// <summary>The database table that stores the highest fencing token of each lock, one row for each key. A transaction
/// that first raises its lock's row can neither commit after a later holder's transaction nor overwrite its
/// writes.</summary>
/// <remarks>Tokens are microseconds since 1970, so you can delete the rows of long-unused locks by their
/// token.</remarks>
public sealed partial class FenceTable
{
    private readonly SqlDialect? _dialect;

    /// <summary>Creates a reference to a fence table, without accessing the database.</summary>
    /// <param name="name">The table name, optionally with a schema: letters, digits, underscores and dots. Default:
    /// <c>lock_fences</c>.</param>
    /// <param name="dialect">The SQL dialect. Default: null, detected from the connection. Specify it if the connection
    /// is a wrapper.</param>
    /// <exception cref="ArgumentException">The name contains other characters.</exception>
    public FenceTable(string name = "lock_fences", SqlDialect? dialect = null)
    {
        if (name is null || !NamePattern().IsMatch(name))
        {
            throw new ArgumentException($"'{name}' is not a valid table name.", nameof(name));
        }

        Name = name;
        _dialect = dialect;
    }

    /// <summary>The default fence table, <c>lock_fences</c>.</summary>
    public static FenceTable Default { get; } = new();

    /// <summary>The table's name.</summary>
    public string Name { get; }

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
        await using var command = NewRaise(transaction, key, token);
        try
        {
            Check(key, await command.ExecuteScalarAsync(cancellationToken).ConfigureAwait(false));
        }
        catch (DbException error) when (MissingFenceTableAdvice.IsCauseOf(error))
        {
            MissingFenceTableAdvice.AddAdvice(error, Name);
            throw;
        }
    }

    /// <summary>The synchronous version of <see cref="RaiseAsync"/>: checks a fencing token in a transaction.</summary>
    /// <param name="transaction">The transaction that writes under the lock. Roll it back when this throws.</param>
    /// <param name="key">The lock key.</param>
    /// <param name="token">The holder's fencing token.</param>
    /// <exception cref="LockLostException">A later holder has already stored a higher token.</exception>
    public void Raise(DbTransaction transaction, LockKey key, FencingToken token)
    {
        using var command = NewRaise(transaction, key, token);
        try
        {
            Check(key, command.ExecuteScalar());
        }
        catch (DbException error) when (MissingFenceTableAdvice.IsCauseOf(error))
        {
            MissingFenceTableAdvice.AddAdvice(error, Name);
            throw;
        }
    }

    private async Task<bool> ExistsAsync(DbCommand probe, CancellationToken cancellationToken)
    {
        probe.CommandText = $"SELECT token FROM {Name} WHERE 1 = 0";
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

    private static void Check(LockKey key, object? raised)
    {
        if (raised is null)
        {
            throw new LockLostException(key, EndReason.None);
        }
    }

    private static void Add(DbCommand command, string name, object value)
    {
        var parameter = command.CreateParameter();
        parameter.ParameterName = name;
        parameter.Value = value;
        command.Parameters.Add(parameter);
    }

    private DbCommand NewRaise(DbTransaction transaction, LockKey key, FencingToken token)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        var connection = transaction.Connection
            ?? throw new InvalidOperationException("The transaction has ended; raise the fence before that.");
        var command = connection.CreateCommand();
        var sql = SqlFor(connection);
        command.Transaction = transaction;
        command.CommandText = sql.Raise;
        Add(command, "@key", sql.PadsTexts ? FenceSql.WithoutLastBlank(key) : key.Value);
        Add(command, "@token", token.Value);
        if (sql.PadsTexts)
        {
            Add(command, "@before", key.Value);
        }

        return command;
    }

    private FenceSql SqlFor(DbConnection connection) =>
        FenceSql.For(_dialect ?? FenceSql.DialectOf(connection), Name);

    [GeneratedRegex(@"^\w+(\.\w+)*\z")]
    private static partial Regex NamePattern();
}
