using System.Data;
using System.Data.Common;
using System.Text.RegularExpressions;

namespace LockActors.Fencing;

/// <summary>The table in which a database keeps the highest fencing token of each lock, one row a key. A transaction
/// that raises its lock's row first can neither commit after a later holder's nor overwrite what that one
/// wrote.</summary>
/// <remarks>Tokens are microseconds since 1970, so rows of locks that are long over can be deleted by their
/// token.</remarks>
public sealed partial class FenceTable
{
    private readonly SqlDialect? _dialect;

    /// <summary>Names a table.</summary>
    /// <param name="name">Its name, with or without a schema: letters, digits, underscores and dots. Default:
    /// <c>lock_fences</c>.</param>
    /// <param name="dialect">The database's dialect. Default: null, that of the connection; to be named where a
    /// connection is wrapped in another one.</param>
    /// <exception cref="ArgumentException">The name has other characters.</exception>
    public FenceTable(string name = "lock_fences", SqlDialect? dialect = null)
    {
        if (name is null || !NamePattern().IsMatch(name))
        {
            throw new ArgumentException($"'{name}' is not a valid table name.", nameof(name));
        }

        Name = name;
        _dialect = dialect;
    }

    /// <summary>The table <c>lock_fences</c>.</summary>
    public static FenceTable Default { get; } = new();

    /// <summary>The table's name.</summary>
    public string Name { get; }

    /// <summary>Makes the table unless it is there. For a start that several instances make at once, or a
    /// migration.</summary>
    /// <param name="connection">A connection that may create tables. A closed one is opened meanwhile.</param>
    /// <param name="cancellationToken">Ends waiting for the database.</param>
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
            // PostgreSQL refuses one of two that create a table at the same time. Then it is there.
            if (!await IsThereAsync(create, cancellationToken).ConfigureAwait(false))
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

    /// <summary>Raises the row of a lock to the token of a hold, and keeps it locked until the transaction ends. To be
    /// called before the transaction reads what it goes by.</summary>
    /// <param name="transaction">The transaction that writes under the lock. Roll it back when this throws.</param>
    /// <param name="key">The lock.</param>
    /// <param name="token">The token of the hold.</param>
    /// <param name="cancellationToken">Ends waiting for the database.</param>
    /// <exception cref="LockLostException">A later holder was there: its token is higher.</exception>
    /// <exception cref="DbException">The database refused, for example because another transaction of the lock kept the
    /// row for longer than the command may take. The exception is the provider's own. If the table is missing,
    /// <c>Data["LockActors.Advice"]</c> names the call that creates it.</exception>
    public async Task RaiseAsync(
        DbTransaction transaction, LockKey key, FencingToken token, CancellationToken cancellationToken = default)
    {
        await using var command = NewRaise(transaction, key, token);
        try
        {
            Check(key, await command.ExecuteScalarAsync(cancellationToken).ConfigureAwait(false));
        }
        catch (DbException error) when (MissingFenceTable.IsCauseOf(error))
        {
            MissingFenceTable.AddAdvice(error, Name);
            throw;
        }
    }

    /// <summary>The same as <see cref="RaiseAsync"/>, for code that is synchronous.</summary>
    /// <param name="transaction">The transaction that writes under the lock. Roll it back when this throws.</param>
    /// <param name="key">The lock.</param>
    /// <param name="token">The token of the hold.</param>
    /// <exception cref="LockLostException">A later holder was there: its token is higher.</exception>
    public void Raise(DbTransaction transaction, LockKey key, FencingToken token)
    {
        using var command = NewRaise(transaction, key, token);
        try
        {
            Check(key, command.ExecuteScalar());
        }
        catch (DbException error) when (MissingFenceTable.IsCauseOf(error))
        {
            MissingFenceTable.AddAdvice(error, Name);
            throw;
        }
    }

    private async Task<bool> IsThereAsync(DbCommand look, CancellationToken cancellationToken)
    {
        look.CommandText = $"SELECT token FROM {Name} WHERE 1 = 0";
        try
        {
            await look.ExecuteNonQueryAsync(cancellationToken).ConfigureAwait(false);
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
