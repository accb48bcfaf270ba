using Microsoft.EntityFrameworkCore;

namespace LockActors.Fencing.Tests;

internal static class ContextTransactions
{
    /// <summary>Runs work in a transaction of the application, and commits it.</summary>
    /// <param name="isSynchronous">Whether the synchronous methods begin and commit the transaction.</param>
    public static Task InTransactionAsync(this DbContext context, bool isSynchronous, Func<Task> work) =>
        context.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            await using var transaction =
                isSynchronous ? context.Database.BeginTransaction() : await context.Database.BeginTransactionAsync();
            await work();
            if (isSynchronous)
            {
                transaction.Commit();
            }
            else
            {
                await transaction.CommitAsync();
            }
        });
}
