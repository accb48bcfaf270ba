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
/// <param name="isNested">Whether its transactions run alongside those of the holder's other contexts.</param>
internal sealed class LifetimeFences(DbContext context, FenceTable table, LifetimeFence[] fences, bool isNested)
    : IContextFences
{
    /// <summary>A context with more locks writes its rows instead of sharing them. Each shared row takes an advisory
    /// lock, of which PostgreSQL reserves 64 for each connection.</summary>
    private const int SharedRowLimit = 64;

    /// <summary>A task that its caller does not await may wait for that caller's transaction on purpose.</summary>
    private static readonly TimeSpan WarnAfter = TimeSpan.FromSeconds(1);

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
    /// <param name="enclosing">The transactions that the creator of the context has open.</param>
    public Task StoreAsync(FencedTransaction[] enclosing, CancellationToken cancellationToken) =>
        ConnectionTransaction.WhileOpenAsync(
            context, connection => StoreOrExplainAsync(connection, enclosing, cancellationToken), cancellationToken);

    public async ValueTask CheckAsync(
        DbTransaction transaction, bool isBeginning, bool isAsync, CancellationToken cancellationToken)
    {
        foreach (var fence in fences)
        {
            var row = new FenceRow(table, transaction, fence.Key, isAsync, cancellationToken);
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

    private async Task StoreOrExplainAsync(
        DbConnection connection, FencedTransaction[] enclosing, CancellationToken cancellationToken)
    {
        LifetimeFence[] locked =
        [
            .. fences.SelectMany(fence => enclosing.Select(outer => outer.LockOn(connection, table, fence.Key))
                .OfType<LifetimeFence>().Where(outer => outer.IsOfHolder(fence.Token))),
        ];
        var log = isNested || locked is [] ? null : FenceLog.Of(context);
        using var warning = log is null ? null : TimeProvider.System.CreateTimer(
            _ => BackgroundWork.Guard(() => log.WaitsForOwnTransaction(locked[0].Key.Value), static _ => { }),
            null,
            WarnAfter,
            Timeout.InfiniteTimeSpan);
        await StoreAsync(connection, locked, cancellationToken).ConfigureAwait(false);
    }

    /// <param name="locked">The fences of this holder whose rows the creator's open transactions lock.</param>
    private async Task StoreAsync(DbConnection connection, LifetimeFence[] locked, CancellationToken cancellationToken)
    {
        List<LifetimeFence> missing = [];
        foreach (var fence in fences)
        {
            // Outside a transaction, this read does not wait for the holder's other transactions.
            if (!await table.HasTokenAsync(connection, null, fence.Key, fence.Token, cancellationToken)
                .ConfigureAwait(false))
            {
                RefuseUpgradeInTransaction(locked, fence);
                missing.Add(fence);
            }
        }

        if (missing.Count > 0)
        {
            await ConnectionTransaction.CommitAsync(connection, StoreMissingAsync, cancellationToken)
                .ConfigureAwait(false);
        }

        if (!isNested && missing.Count < fences.Length)
        {
            // The context's first read must see what the holder's open transactions are writing.
            await ConnectionTransaction.CommitAsync(connection, WaitAsync, cancellationToken).ConfigureAwait(false);
        }

        Task WaitAsync(DbTransaction transaction) =>
            CheckAsync(transaction, isBeginning: true, isAsync: true, cancellationToken).AsTask();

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

    private void RefuseUpgradeInTransaction(LifetimeFence[] locked, LifetimeFence fence)
    {
        if (isNested && Array.Exists(locked, outer => outer.Key == fence.Key && outer.UpgradedToken == fence.Token))
        {
            throw new InvalidOperationException(
                $"The token of the upgrade of '{fence.Key}' cannot be stored, because an earlier context of the caller "
                + "has an open transaction that locks its row. End it first, or keep using that context.");
        }
    }
}
