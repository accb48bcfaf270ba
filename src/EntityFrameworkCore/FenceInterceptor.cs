using System.Data.Common;
using System.Runtime.CompilerServices;
using System.Transactions;
using LockActors.Fencing;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace LockActors.EntityFrameworkCore;

/// <summary>Checks a context's fencing tokens in each of its transactions. That includes the transaction of
/// SaveChanges, and each retry of an execution strategy.</summary>
internal sealed class FenceInterceptor(FenceTable table) : DbTransactionInterceptor, ISaveChangesInterceptor
{
    private readonly ConditionalWeakTable<DbContext, UnitOfWork> _units = [];

    public FenceTable Table => table;

    /// <summary>Adds a lock's fencing token to all later transactions of the context.</summary>
    public void Add(DbContext context, LockKey key, FencingToken token)
    {
        if (UnitOf(context) is not { } unit)
        {
            unit = new UnitOfWork(context.ContextId, []);
            _units.AddOrUpdate(context, unit);
        }

        unit.Fences[key] = token;
    }

    public async Task RaiseAsync(DbContext? context, DbTransaction transaction, CancellationToken cancellationToken)
    {
        foreach (var (key, token) in FencesOf(context))
        {
            await table.RaiseAsync(transaction, key, token, cancellationToken).ConfigureAwait(false);
        }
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
        if (eventData.Context is { } context && UnitOf(context) is not null)
        {
            RefuseAmbientTransaction(context);
            context.Database.AutoTransactionBehavior = AutoTransactionBehavior.Always;
        }

        return result;
    }

    public ValueTask<InterceptionResult<int>> SavingChangesAsync(
        DbContextEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default) =>
        new(SavingChanges(eventData, result));

    public override DbTransaction TransactionStarted(
        DbConnection connection, TransactionEndEventData eventData, DbTransaction result)
    {
        try
        {
            Raise(eventData.Context, result);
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
            await RaiseAsync(eventData.Context, result, cancellationToken).ConfigureAwait(false);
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
        Raise(eventData.Context, result);
        return result;
    }

    public override async ValueTask<DbTransaction> TransactionUsedAsync(
        DbConnection connection,
        TransactionEventData eventData,
        DbTransaction result,
        CancellationToken cancellationToken = default)
    {
        await RaiseAsync(eventData.Context, result, cancellationToken).ConfigureAwait(false);
        return result;
    }

    // Rolling back to a savepoint also undoes any fence raised after it.
    public override void RolledBackToSavepoint(DbTransaction transaction, TransactionEventData eventData) =>
        Raise(eventData.Context, transaction);

    public override Task RolledBackToSavepointAsync(
        DbTransaction transaction, TransactionEventData eventData, CancellationToken cancellationToken = default) =>
        RaiseAsync(eventData.Context, transaction, cancellationToken);

    private void Raise(DbContext? context, DbTransaction transaction)
    {
        foreach (var (key, token) in FencesOf(context))
        {
            table.Raise(transaction, key, token);
        }
    }

    private IEnumerable<KeyValuePair<LockKey, FencingToken>> FencesOf(DbContext? context) =>
        context is null ? [] : UnitOf(context)?.Fences ?? [];

    /// <summary>Compares the context id, because a pooled context is reused for several units of work.</summary>
    private UnitOfWork? UnitOf(DbContext context) =>
        _units.TryGetValue(context, out var unit) && unit.Id == context.ContextId ? unit : null;

    /// <summary>The fences of one context, sorted by key so that two units of work cannot deadlock.</summary>
    private sealed record UnitOfWork(DbContextId Id, SortedDictionary<LockKey, FencingToken> Fences);
}
