using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;

namespace LockActors.EntityFrameworkCore;

/// <summary>Runs the queries of one call on a context. For a synchronous call, each task is complete when it is
/// returned, so SaveChanges and SaveChangesAsync share their code.</summary>
internal sealed class RowQueries(DbContext context, bool isAsync, CancellationToken cancellationToken = default)
{
    /// <summary>Keeps a failed query from aborting the application's transaction.</summary>
    private const string Savepoint = "lockactors_read";

    public DbContext Context => context;

    public async Task<List<T>> ListAsync<T>(IQueryable<T> query)
    {
        var transaction = context.Database.CurrentTransaction?.GetDbTransaction();
        if (transaction is not { SupportsSavepoints: true })
        {
            return await RunAsync(query).ConfigureAwait(false);
        }

        await OnSavepointAsync(transaction.Save, transaction.SaveAsync).ConfigureAwait(false);
        try
        {
            var rows = await RunAsync(query).ConfigureAwait(false);
            await OnSavepointAsync(transaction.Release, transaction.ReleaseAsync).ConfigureAwait(false);
            return rows;
        }
        catch (Exception error) when (IsUnsupported(error))
        {
            await OnSavepointAsync(transaction.Rollback, transaction.RollbackAsync).ConfigureAwait(false);
            await OnSavepointAsync(transaction.Release, transaction.ReleaseAsync).ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Recognizes a missing right, table or cast (SQLSTATE class 42), and a mapping that cannot be
    /// queried.</summary>
    public static bool IsUnsupported(Exception error) => error is DbException refusal
        ? refusal.SqlState is ['4', '2', ..] || Fencing.MissingFenceTableAdvice.IsCauseOf(refusal)
            || IsUnsupportedBySqlServer(refusal)
        : error is InvalidOperationException { InnerException: null } or KeyNotFoundException;

    /// <summary>SQL Server has error numbers instead of SQLSTATE. These are for an unknown column or table, a denied
    /// table or column, and a cast that is not allowed.</summary>
    private static bool IsUnsupportedBySqlServer(DbException error) => error.GetType() is { Name: "SqlException" } type
        && type.GetProperty("Number")?.GetValue(error) is 207 or 208 or 229 or 230 or 529;

    private Task<List<T>> RunAsync<T>(IQueryable<T> query) =>
        isAsync ? query.ToListAsync(cancellationToken) : Task.FromResult(query.ToList());

    private Task OnSavepointAsync(Action<string> run, Func<string, CancellationToken, Task> runAsync)
    {
        if (isAsync)
        {
            return runAsync(Savepoint, cancellationToken);
        }

        run(Savepoint);
        return Task.CompletedTask;
    }
}
