using System.Data;
using System.Transactions;
using LockActors.Client;
using Microsoft.EntityFrameworkCore;

namespace LockActors.Fencing.Tests;

/// <summary>Transactions that a context did not begin itself, or not only once.</summary>
public abstract partial class FencingSuite
{
    [SkippableTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task UseTransaction_OfAHolderThatStoodStill_IsRefused(bool synchronous)
    {
        await using var late = new Shop(await OptionsAsync());
        var (first, second) = (await _lock.NextAsync(_key), await _lock.NextAsync(_key));
        await late.FenceAsync(first);
        await FenceAsync(second, commit: true);
        await late.Database.OpenConnectionAsync();
        await using var transaction = await late.Database.GetDbConnection().BeginTransactionAsync();

        await Assert.ThrowsAsync<LockLostException>(async () => _ = synchronous
            ? late.Database.UseTransaction(transaction)
            : await late.Database.UseTransactionAsync(transaction));
    }

    [SkippableTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Fence_RaisedAfterASavepoint_OutlivesItsRollback(bool synchronous)
    {
        await using var shop = new Shop(await OptionsAsync());
        var handle = await _lock.NextAsync(_key);

        await shop.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            await using var transaction = await shop.Database.BeginTransactionAsync();
            await transaction.CreateSavepointAsync("before");
            await shop.FenceAsync(handle);
            if (synchronous)
            {
                transaction.RollbackToSavepoint("before");
            }
            else
            {
                await transaction.RollbackToSavepointAsync("before");
            }

            await transaction.CommitAsync();
        });

        await using var connection = await database.OpenAsync();
        Assert.Equal(handle.Token.Value, await Database.ExecuteAsync(
            connection, $"SELECT token FROM lock_fences WHERE lock_key = '{_key}'"));
    }

    [SkippableFact]
    public async Task FencedReads_OfEightReaders_AreOpenTogetherAndStopAStaleWriter()
    {
        var writer = await _lock.NextAsync(_key);
        var reader = await _lock.NextAsync(_key);
        var connections = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => database.OpenAsync()));

        var reads = await Task.WhenAll(connections.Select(connection => reader.BeginFencedReadAsync(connection)));

        await Assert.ThrowsAsync<LockLostException>(() => FenceAsync(writer, commit: true));
        await FenceAsync(await _lock.NextAsync(_key), commit: true);
        Assert.Equal(reader.Token.Value, await Database.ExecuteAsync(
            connections[0], $"SELECT token FROM lock_fences WHERE lock_key = '{_key}'", reads[0]));
        await Task.WhenAll(reads.Select(static read => read.CommitAsync()));
        await Assert.ThrowsAsync<LockLostException>(() => reader.BeginFencedReadAsync(connections[0]));
        Array.ForEach(connections, static connection => connection.Dispose());
    }

    /// <summary>The context would begin no transaction there, and raise no fence.</summary>
    [SkippableTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task SaveChanges_WithinATransactionScope_IsRefused(bool synchronous)
    {
        await using var shop = new Shop(await OptionsAsync());
        var handle = await _lock.NextAsync(_key);
        await ReadAsync(shop, handle);
        using var scope = new TransactionScope(TransactionScopeAsyncFlowOption.Enabled);

        var error = await Assert.ThrowsAsync<InvalidOperationException>(async () =>
            _ = synchronous ? shop.SaveChanges() : await shop.SaveChangesAsync());

        Assert.StartsWith("Shop uses a lock, but its fencing token", error.Message, StringComparison.Ordinal);
        Assert.Equal(
            error.Message,
            (await Assert.ThrowsAsync<InvalidOperationException>(() => shop.FenceAsync(handle))).Message);
    }

    [SkippableTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task SaveChanges_SetToDoWithoutTransactions_HasOneUnderALock(bool synchronous)
    {
        await using var late = new Shop(await OptionsAsync());
        var (first, second) = (await _lock.NextAsync(_key), await _lock.NextAsync(_key));
        await ReadAsync(late, first);
        await FenceAsync(second, commit: true);
        late.Database.AutoTransactionBehavior = AutoTransactionBehavior.Never;

        await Assert.ThrowsAsync<LockLostException>(async () =>
            _ = synchronous ? late.SaveChanges() : await late.SaveChangesAsync());
    }

    [SkippableFact]
    public async Task FenceAsync_ThatIsRefused_LeavesNoConnectionOpen()
    {
        await using var late = new Shop(await OptionsAsync());
        var (first, second) = (await _lock.NextAsync(_key), await _lock.NextAsync(_key));
        await FenceAsync(second, commit: true);

        await Assert.ThrowsAsync<LockLostException>(() => late.FenceAsync(first));

        Assert.Equal(ConnectionState.Closed, late.Database.GetDbConnection().State);
    }
}
