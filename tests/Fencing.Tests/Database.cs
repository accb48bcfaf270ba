using System.Data.Common;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;

namespace LockActors.Fencing.Tests;

/// <summary>A database of the tests' own, with a fence table and an empty table of orders.</summary>
public abstract class Database : IAsyncLifetime
{
    /// <summary>Why the tests are skipped; null when they run.</summary>
    public virtual string? WhyMissing => null;

    /// <summary>Whether a transaction waits for the row that another one keeps, while both go on otherwise. Where not,
    /// one transaction writes at a time, and waits in its own thread.</summary>
    public abstract bool LocksRows { get; }

    public abstract Task<DbConnection> OpenAsync();

    public abstract void Configure(DbContextOptionsBuilder options);

    public virtual async Task InitializeAsync()
    {
        await using var connection = await OpenAsync();
        await FenceTable.Default.CreateAsync(connection);
        await ExecuteAsync(
            connection, "CREATE TABLE orders (id text PRIMARY KEY, token bigint NOT NULL, late bigint NOT NULL)");
    }

    public abstract Task DisposeAsync();

    /// <summary>Creates a context's missing tables, and empties some of them and the fence table.</summary>
    public async Task ResetAsync(DbContext context, params string[] tables)
    {
        await using var connection = await OpenAsync();
        var create = context.Database.GenerateCreateScript()
            .Replace("CREATE TABLE", "CREATE TABLE IF NOT EXISTS", StringComparison.Ordinal)
            .Replace("CREATE INDEX", "CREATE INDEX IF NOT EXISTS", StringComparison.Ordinal);
        var deletes = tables.Append("lock_fences").Select(static table => $"DELETE FROM \"{table}\";");
        await ExecuteAsync(connection, create + string.Concat(deletes));
    }

    /// <summary>Begins a transaction that locks nothing yet, also in SQLite.</summary>
    public static async Task<DbTransaction> BeginAsync(DbConnection connection) =>
        connection is SqliteConnection sqlite
            ? sqlite.BeginTransaction(deferred: true)
            : await connection.BeginTransactionAsync();

    /// <summary>Runs a statement and answers its first value.</summary>
    public static async Task<object?> ExecuteAsync(
        DbConnection connection, string sql, DbTransaction? transaction = null)
    {
        await using var command = connection.CreateCommand();
        (command.CommandText, command.Transaction) = (sql, transaction);
        return await command.ExecuteScalarAsync();
    }
}
