using System.Data.Common;
using Microsoft.EntityFrameworkCore;

namespace LockActors.EntityFrameworkCore;

/// <summary>Runs work in a transaction of a context's connection, under its execution strategy. A transaction of the
/// context itself would leave the connection open when an interceptor rejects it.</summary>
internal static class ConnectionTransaction
{
    public static Task RunAsync(
        DbContext context, Func<DbTransaction, Task> work, CancellationToken cancellationToken) =>
        WhileOpenAsync(context, connection => CommitAsync(connection, work, cancellationToken), cancellationToken);

    /// <summary>Runs work on the context's open connection, and repeats it as the execution strategy decides.</summary>
    public static Task WhileOpenAsync(
        DbContext context, Func<DbConnection, Task> work, CancellationToken cancellationToken) =>
        context.Database.CreateExecutionStrategy()
            .ExecuteAsync(_ => RunOnceAsync(context, work, cancellationToken), cancellationToken);

    /// <summary>Runs work in a new transaction of an open connection, and commits it.</summary>
    public static async Task CommitAsync(
        DbConnection connection, Func<DbTransaction, Task> work, CancellationToken cancellationToken)
    {
        var transaction = await connection.BeginTransactionAsync(cancellationToken).ConfigureAwait(false);
        await using (transaction.ConfigureAwait(false))
        {
            await work(transaction).ConfigureAwait(false);
            await transaction.CommitAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    private static async Task RunOnceAsync(
        DbContext context, Func<DbConnection, Task> work, CancellationToken cancellationToken)
    {
        var database = context.Database;
        await database.OpenConnectionAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            await work(database.GetDbConnection()).ConfigureAwait(false);
        }
        finally
        {
            await database.CloseConnectionAsync().ConfigureAwait(false);
        }
    }
}
