using System.Data.Common;
using LockActors.Fencing;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;

namespace LockActors.EntityFrameworkCore;

/// <summary>The fences of a context that was created for its locks. It writes only in transactions, and each of them
/// checks the same locks.</summary>
/// <param name="fences">Sorted by key, so that two transactions cannot deadlock.</param>
/// <param name="enclosing">The transactions that the creator of the context had open.</param>
internal sealed class LifetimeFences(
    DbContext context, FenceTable table, LifetimeFence[] fences, FencedTransaction[] enclosing) : IContextFences
{
    /// <summary>A context with more locks writes its rows instead of sharing them. Each shared row takes an advisory
    /// lock, of which PostgreSQL reserves 64 for each connection.</summary>
    private const int SharedRowLimit = 64;

    private FencedTransaction? _transaction;

    public DbContextId Id { get; } = context.ContextId;

    public bool HasTokens => true;

    public FencedTransaction? OpenTransaction => _transaction is { IsOpen: true } open ? open : null;

    public bool NeedsConflictToFail => false;

    /// <summary>Whether the application has called UseTransaction, so that each write checks the tokens. Npgsql reuses
    /// one object for all transactions of a connection, and the context ignores an object that it already has.
    /// </summary>
    public bool WasGivenTransaction { get; set; }

    /// <summary>Commits the tokens that the table does not have yet, so that earlier holders can no longer write.
    /// </summary>
    public Task StoreAsync(CancellationToken cancellationToken) => ConnectionTransaction.WhileOpenAsync(
        context, connection => StoreAsync(connection, cancellationToken), cancellationToken);

    public async ValueTask CheckAsync(
        DbTransaction transaction, bool isBeginning, bool isAsync, CancellationToken cancellationToken)
    {
        var connection = FenceTable.ConnectionOf(transaction);
        foreach (var fence in fences)
        {
            var row = new FenceRow(table, transaction, fence.Key, isAsync, cancellationToken);
            var isNested = EnclosingLocks(connection, fence).Any(outer => outer.IsOfHolder(fence.Token));
            var stored = fences.Length <= SharedRowLimit ? await row.LockAsync(isNested).ConfigureAwait(false) : null;
            if (!await fence.IsLatestAsync(row, stored).ConfigureAwait(false))
            {
                throw new LockLostException(fence.Key, EndReason.None);
            }
        }
    }

    /// <summary>Records the transaction that the context is about to use.</summary>
    public void OnTransaction(DbConnection connection, Guid id) =>
        _transaction = new(context.GetService<IDbContextTransactionManager>(), id, connection, table, fences);

    public ValueTask<bool> BeginSaveAsync(bool isAsync, CancellationToken cancellationToken) =>
        new(WasGivenTransaction);

    /// <summary>Whether the tokens must be checked before a command. A save checks them once, when it begins.</summary>
    public bool AreDueBefore(CommandSource source) =>
        WasGivenTransaction && source.MayWrite() && source != CommandSource.SaveChanges;

    /// <summary>Refuses any command outside a transaction that may write. That includes a query in raw SQL, which can
    /// be an <c>UPDATE ... RETURNING</c>.</summary>
    public void CheckCommand(CommandSource source)
    {
        if (source.MayWrite() && context.Database.CurrentTransaction is null)
        {
            throw new InvalidOperationException(
                $"{context.GetType().Name} is fenced, so ExecuteUpdate, ExecuteDelete and raw SQL need a transaction, "
                + "which checks its fencing tokens. Call Database.BeginTransactionAsync() first.");
        }
    }

    public void CheckCommit()
    {
        // The transaction has kept the fence rows locked since it checked them.
    }

    private async Task StoreAsync(DbConnection connection, CancellationToken cancellationToken)
    {
        List<LifetimeFence> missing = [];
        foreach (var fence in fences)
        {
            // Outside a transaction, this read does not wait for the holder's other transactions.
            if (!await table.HasTokenAsync(connection, null, fence.Key, fence.Token, cancellationToken)
                .ConfigureAwait(false))
            {
                RefuseUpgradeInTransaction(connection, fence);
                missing.Add(fence);
            }
        }

        if (missing.Count > 0)
        {
            await ConnectionTransaction.CommitAsync(connection, StoreMissingAsync, cancellationToken)
                .ConfigureAwait(false);
        }

        async Task StoreMissingAsync(DbTransaction transaction)
        {
            foreach (var fence in missing)
            {
                var row = new FenceRow(table, transaction, fence.Key, isAsync: true, cancellationToken);
                if (!await row.TryStoreAsync(fence.Token).ConfigureAwait(false))
                {
                    throw new LockLostException(fence.Key, EndReason.None);
                }
            }
        }
    }

    private void RefuseUpgradeInTransaction(DbConnection connection, LifetimeFence fence)
    {
        if (EnclosingLocks(connection, fence).Any(outer => outer.UpgradedToken == fence.Token))
        {
            throw new InvalidOperationException(
                $"The token of the upgrade of '{fence.Key}' cannot be stored, because an earlier context of the caller "
                + "has an open transaction that locks its row. End it first, or keep using that context.");
        }
    }

    private IEnumerable<LifetimeFence> EnclosingLocks(DbConnection connection, LifetimeFence fence) =>
        enclosing.Select(outer => outer.LockOn(connection, table, fence.Key)).OfType<LifetimeFence>();
}
