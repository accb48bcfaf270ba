using LockActors;
using LockActors.Client;
using LockActors.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;

namespace Microsoft.EntityFrameworkCore;

/// <summary>Uses fencing tokens to make Entity Framework Core reject the changes of a stale lock holder.</summary>
public static class LockFenceDbContextExtensions
{
    /// <summary>Creates the fence table if it does not exist. Call it at startup, after migrations or
    /// <c>EnsureCreated</c>; several instances may do so concurrently.</summary>
    /// <param name="context">A context configured with <see cref="LockFenceOptionsExtensions.UseLockFences"/>.</param>
    /// <param name="cancellationToken">Cancels the wait for the database.</param>
    public static async Task CreateLockFencesAsync(
        this DbContext context, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(context);
        var table = InterceptorOf(context).Table;
        var database = context.Database;

        // Open the connection through the context, whose interceptors may authenticate it.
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

    /// <summary>Protects the context's later writes with a lock's fencing token. Earlier holders can no longer save,
    /// and this holder can save until a later one calls this method. Call it before the context reads the data that it
    /// will change.</summary>
    /// <remarks>It applies to <c>SaveChanges</c> and to transactions that the context begins or is given; each throws
    /// <see cref="LockLostException"/> if the holder is stale. <c>ExecuteUpdate</c>, <c>ExecuteDelete</c> and raw SQL
    /// are fenced only inside such a transaction. If you call it for several locks, all are checked.</remarks>
    /// <param name="context">A context configured with <see cref="LockFenceOptionsExtensions.UseLockFences"/>.</param>
    /// <param name="handle">The lock handle.</param>
    /// <param name="cancellationToken">Cancels the wait for the database.</param>
    /// <exception cref="LockLostException">A later holder has already stored a higher token.</exception>
    /// <exception cref="InvalidOperationException">The context lacks
    /// <see cref="LockFenceOptionsExtensions.UseLockFences"/>, the lock is a semaphore, or the call is inside a
    /// <c>TransactionScope</c>, where <c>SaveChanges</c> is not allowed either.</exception>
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

    /// <summary>Raises all fences of the context. It uses the connection's own transaction, because a context leaves
    /// its connection open when an interceptor rejects one of its transactions.</summary>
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
