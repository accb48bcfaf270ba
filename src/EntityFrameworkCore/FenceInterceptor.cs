using System.Data.Common;
using System.Runtime.CompilerServices;
using System.Transactions;
using LockActors.Client;
using LockActors.Fencing;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;

namespace LockActors.EntityFrameworkCore;

/// <summary>Checks a context's fencing tokens in each of its transactions. That includes the transaction of
/// SaveChanges, and each retry of an execution strategy.</summary>
internal sealed class FenceInterceptor(FenceTable table)
    : DbTransactionInterceptor, ISaveChangesInterceptor, IDbCommandInterceptor
{
    private readonly ConditionalWeakTable<DbContext, IContextFences> _contexts = [];

    public FenceTable Table => table;

    public static FenceInterceptor Of(DbContext context) =>
        context.GetService<IDbContextOptions>().FindExtension<CoreOptionsExtension>()?.Interceptors?
            .OfType<FenceInterceptor>().LastOrDefault()
        ?? throw new InvalidOperationException(
            $"{context.GetType().Name} has no fences: add {nameof(LockFenceOptionsExtensions.UseLockFences)}() to its "
            + "options.");

    /// <summary>Returns the fences that the context's transactions check from now on.</summary>
    public DbContextFenceTracker Watch(DbContext context)
    {
        if (Find(context) is not { } fences)
        {
            fences = new DbContextFenceTracker(context, table);
            _contexts.AddOrUpdate(context, fences);
        }

        return fences as DbContextFenceTracker ?? throw new InvalidOperationException(
            $"This {context.GetType().Name} belongs to the locks that it was created for. Pass all handles to "
            + "CreateFencedAsync, or create another context.");
    }

    /// <summary>Gives a context its fences, and throws if it has been used without them.</summary>
    public void AddToNewContext(DbContext context, IContextFences fences)
    {
        if (Find(context) is not null || context.Database.CurrentTransaction is not null
            || context.ChangeTracker.Entries().Any())
        {
            throw new InvalidOperationException(
                $"The factory returned a {context.GetType().Name} that already has entities, a transaction or a lock. "
                + "CreateFencedAsync needs a new context.");
        }

        _contexts.AddOrUpdate(context, fences);
    }

    /// <summary>Throws inside an ambient transaction: the context starts no transaction of its own there, so the tokens
    /// would not be checked.</summary>
    public static void RefuseAmbientTransaction(DbContext context)
    {
        if (context.Database.CurrentTransaction is null
            && (Transaction.Current ?? context.Database.GetEnlistedTransaction()) is not null)
        {
            throw new InvalidOperationException(
                $"{context.GetType().Name} uses a lock, but its fencing token is not checked in a TransactionScope. "
                + "Begin a transaction on the context instead.");
        }
    }

    public InterceptionResult<int> SavingChanges(DbContextEventData eventData, InterceptionResult<int> result)
    {
        if (eventData.Context is { } context && Find(context) is { } fences)
        {
            RequireTransaction(context);
            var hasRetired = SyncCall.Run(fences.BeginSaveAsync(isAsync: false, CancellationToken.None));
            if (hasRetired && context.Database.CurrentTransaction is { } open)
            {
                Check(context, open.GetDbTransaction());
            }
        }

        return result;
    }

    public async ValueTask<InterceptionResult<int>> SavingChangesAsync(
        DbContextEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default)
    {
        if (eventData.Context is { } context && Find(context) is { } fences)
        {
            RequireTransaction(context);
            var hasRetired = await fences.BeginSaveAsync(isAsync: true, cancellationToken).ConfigureAwait(false);
            if (hasRetired && context.Database.CurrentTransaction is { } open)
            {
                await CheckAsync(context, open.GetDbTransaction(), cancellationToken).ConfigureAwait(false);
            }
        }

        return result;
    }

    // Throwing here keeps another interceptor from suppressing the conflict.
    public InterceptionResult ThrowingConcurrencyException(
        ConcurrencyExceptionEventData eventData, InterceptionResult result) =>
        Find(eventData.Context) is { NeedsConflictToFail: true } ? throw eventData.Exception : result;

    public ValueTask<InterceptionResult> ThrowingConcurrencyExceptionAsync(
        ConcurrencyExceptionEventData eventData,
        InterceptionResult result,
        CancellationToken cancellationToken = default) => new(ThrowingConcurrencyException(eventData, result));

    public override DbTransaction TransactionStarted(
        DbConnection connection, TransactionEndEventData eventData, DbTransaction result)
    {
        try
        {
            NoteTransaction(connection, eventData, isGiven: false);
            Check(eventData.Context, result, isBeginning: true);
            return result;
        }
        catch
        {
            // The context does not own the transaction yet, so its database locks would leak.
            result.Dispose();
            throw;
        }
    }

    public override async ValueTask<DbTransaction> TransactionStartedAsync(
        DbConnection connection,
        TransactionEndEventData eventData,
        DbTransaction result,
        CancellationToken cancellationToken = default)
    {
        try
        {
            NoteTransaction(connection, eventData, isGiven: false);
            await CheckAsync(eventData.Context, result, cancellationToken, isBeginning: true).ConfigureAwait(false);
            return result;
        }
        catch
        {
            await result.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    public override DbTransaction TransactionUsed(
        DbConnection connection, TransactionEventData eventData, DbTransaction result)
    {
        NoteTransaction(connection, eventData, isGiven: true);
        Check(eventData.Context, result);
        return result;
    }

    public override async ValueTask<DbTransaction> TransactionUsedAsync(
        DbConnection connection,
        TransactionEventData eventData,
        DbTransaction result,
        CancellationToken cancellationToken = default)
    {
        NoteTransaction(connection, eventData, isGiven: true);
        await CheckAsync(eventData.Context, result, cancellationToken).ConfigureAwait(false);
        return result;
    }

    // Rolling back to a savepoint also undoes any fence raised after it.
    public override void RolledBackToSavepoint(DbTransaction transaction, TransactionEventData eventData) =>
        Check(eventData.Context, transaction);

    public override Task RolledBackToSavepointAsync(
        DbTransaction transaction, TransactionEventData eventData, CancellationToken cancellationToken = default) =>
        CheckAsync(eventData.Context, transaction, cancellationToken);

    public InterceptionResult<DbCommand> CommandCreating(
        CommandCorrelatedEventData eventData, InterceptionResult<DbCommand> result)
    {
        Find(eventData.Context)?.CheckCommand(eventData.CommandSource);
        return result;
    }

    // SqlClient drops a transaction that the server has ended, as after a deadlock, and commits the command by itself.
    public DbCommand CommandInitialized(CommandEndEventData eventData, DbCommand result)
    {
        if (eventData.Context is { } context && Find(context) is { } fences && eventData.CommandSource.MayWrite()
            && HasLostTransaction(context, result) && fences.HasTokens)
        {
            result.Dispose();
            throw new InvalidOperationException(
                $"The transaction of {context.GetType().Name} has ended, for example in a deadlock, so its fencing "
                + "tokens no longer protect this command. Dispose of the transaction, and begin another.");
        }

        return result;
    }

    public InterceptionResult<int> NonQueryExecuting(
        DbCommand command, CommandEventData eventData, InterceptionResult<int> result) =>
        CheckBeforeCommand(eventData, result);

    public ValueTask<InterceptionResult<int>> NonQueryExecutingAsync(
        DbCommand command,
        CommandEventData eventData,
        InterceptionResult<int> result,
        CancellationToken cancellationToken = default) => CheckBeforeCommandAsync(eventData, result, cancellationToken);

    public InterceptionResult<DbDataReader> ReaderExecuting(
        DbCommand command, CommandEventData eventData, InterceptionResult<DbDataReader> result) =>
        CheckBeforeCommand(eventData, result);

    public ValueTask<InterceptionResult<DbDataReader>> ReaderExecutingAsync(
        DbCommand command,
        CommandEventData eventData,
        InterceptionResult<DbDataReader> result,
        CancellationToken cancellationToken = default) => CheckBeforeCommandAsync(eventData, result, cancellationToken);

    public override InterceptionResult TransactionCommitting(
        DbTransaction transaction, TransactionEventData eventData, InterceptionResult result)
    {
        Find(eventData.Context)?.CheckCommit();
        return result;
    }

    public override ValueTask<InterceptionResult> TransactionCommittingAsync(
        DbTransaction transaction,
        TransactionEventData eventData,
        InterceptionResult result,
        CancellationToken cancellationToken = default) => new(TransactionCommitting(transaction, eventData, result));

    private T CheckBeforeCommand<T>(CommandEventData command, T result)
    {
        if (TransactionToCheck(command) is { } transaction)
        {
            Check(command.Context, transaction);
        }

        return result;
    }

    private async ValueTask<T> CheckBeforeCommandAsync<T>(
        CommandEventData command, T result, CancellationToken cancellationToken)
    {
        if (TransactionToCheck(command) is { } transaction)
        {
            await CheckAsync(command.Context, transaction, cancellationToken).ConfigureAwait(false);
        }

        return result;
    }

    private DbTransaction? TransactionToCheck(CommandEventData command) =>
        Find(command.Context) is LifetimeFences fences && fences.AreDueBefore(command.CommandSource)
            ? command.Command.Transaction
            : null;

    private void Check(DbContext? context, DbTransaction transaction, bool isBeginning = false)
    {
        if (Find(context) is { } fences)
        {
            SyncCall.Run(fences.CheckAsync(transaction, isBeginning, isAsync: false, CancellationToken.None));
        }
    }

    private Task CheckAsync(
        DbContext? context, DbTransaction transaction, CancellationToken cancellationToken, bool isBeginning = false) =>
        Find(context)?.CheckAsync(transaction, isBeginning, isAsync: true, cancellationToken).AsTask()
            ?? Task.CompletedTask;

    private void NoteTransaction(DbConnection connection, TransactionEventData transaction, bool isGiven)
    {
        if (Find(transaction.Context) is LifetimeFences fences)
        {
            fences.WasGivenTransaction |= isGiven;
            fences.OnTransaction(connection, transaction.TransactionId);
        }
    }

    private static bool HasLostTransaction(DbContext context, DbCommand command) =>
        context.Database.CurrentTransaction is not null && command.Transaction?.Connection is null;

    private static void RequireTransaction(DbContext context)
    {
        RefuseAmbientTransaction(context);
        context.Database.AutoTransactionBehavior = AutoTransactionBehavior.Always;
    }

    /// <summary>Compares the context id, because a pooled context is reused for several units of work.</summary>
    private IContextFences? Find(DbContext? context) =>
        context is not null && _contexts.TryGetValue(context, out var fences) && fences.Id == context.ContextId
            ? fences
            : null;
}
