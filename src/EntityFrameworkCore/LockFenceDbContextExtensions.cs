using LockActors;
using LockActors.Client;
using LockActors.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;

namespace Microsoft.EntityFrameworkCore;

/// <summary>Lets a database refuse what a holder saves too late.</summary>
public static class LockFenceDbContextExtensions
{
    /// <summary>Makes the table of the fences unless it is there. Call it at the start, after migrations or
    /// <c>EnsureCreated</c>; several instances may do so at once.</summary>
    /// <param name="context">The context, with <see cref="LockFenceOptionsExtensions.UseLockFences"/>.</param>
    /// <param name="cancellationToken">Ends waiting for the database.</param>
    public static async Task CreateLockFencesAsync(
        this DbContext context, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(context);
        var table = InterceptorOf(context).Table;
        var database = context.Database;

        // By the context, whose interceptors may log in.
        await database.OpenConnectionAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            await table.CreateAsync(database.GetDbConnection(), cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            await database.CloseConnectionAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Puts all that the context does from now on under a lock: no earlier holder can save any more, and this
    /// one can save until a later one has called this. To be called before the context reads what is to be
    /// changed.</summary>
    /// <remarks>It counts for <c>SaveChanges</c> and for transactions that the context begins or is given, each of
    /// which then throws <see cref="LockLostException"/> when it is too late. <c>ExecuteUpdate</c>,
    /// <c>ExecuteDelete</c> and the application's own SQL are fenced within such a transaction only. Of several locks,
    /// all count.</remarks>
    /// <param name="context">The context, with <see cref="LockFenceOptionsExtensions.UseLockFences"/>.</param>
    /// <param name="handle">The lock.</param>
    /// <param name="cancellationToken">Ends waiting for the database.</param>
    /// <exception cref="LockLostException">A later holder was there already.</exception>
    /// <exception cref="InvalidOperationException">The context is without
    /// <see cref="LockFenceOptionsExtensions.UseLockFences"/>, or in a <c>TransactionScope</c>, as <c>SaveChanges</c>
    /// must not be either; or the lock is a semaphore.</exception>
    public static async Task FenceAsync(
        this DbContext context, ILockHandle handle, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(context);
        ArgumentNullException.ThrowIfNull(handle);
        var interceptor = InterceptorOf(context);
        FenceInterceptor.RefuseAmbientTransaction(context);
        var token = handle.TokenThatFences();
        interceptor.Add(context, handle.Key, token);
        if (context.Database.CurrentTransaction is { } current)
        {
            await interceptor.Table
                .RaiseAsync(current.GetDbTransaction(), handle.Key, token, cancellationToken)
                .ConfigureAwait(false);
            return;
        }

        await context.Database.CreateExecutionStrategy().ExecuteAsync(
            (context, interceptor), RaiseAsync, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Raises all fences of the context. The transaction is none of the context's, which keeps its connection
    /// open when an interceptor refuses one.</summary>
    private static async Task RaiseAsync(
        (DbContext Context, FenceInterceptor Interceptor) unit, CancellationToken cancellationToken)
    {
        var database = unit.Context.Database;
        await database.OpenConnectionAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            var transaction = await database.GetDbConnection()
                .BeginTransactionAsync(cancellationToken).ConfigureAwait(false);
            await using (transaction.ConfigureAwait(false))
            {
                await unit.Interceptor.RaiseAsync(unit.Context, transaction, cancellationToken).ConfigureAwait(false);
                await transaction.CommitAsync(cancellationToken).ConfigureAwait(false);
            }
        }
        finally
        {
            await database.CloseConnectionAsync().ConfigureAwait(false);
        }
    }

    private static FenceInterceptor InterceptorOf(DbContext context) =>
        context.GetService<IDbContextOptions>().FindExtension<CoreOptionsExtension>()?.Interceptors?
            .OfType<FenceInterceptor>().LastOrDefault()
        ?? throw new InvalidOperationException(
            $"{context.GetType().Name} has no fences: add {nameof(LockFenceOptionsExtensions.UseLockFences)}() to its "
            + "options.");
}
