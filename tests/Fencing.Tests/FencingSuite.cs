using System.Data.Common;
using System.Globalization;
using LockActors.Client;
using LockActors.TestKit;
using Xunit.Abstractions;

namespace LockActors.Fencing.Tests;

/// <summary>What a fence promises on every database that can be run here.</summary>
/// <param name="database">The database, shared by the tests of a class.</param>
/// <param name="output">Is told how many writes were late.</param>
public abstract partial class FencingSuite(Database database, ITestOutputHelper output) : IAsyncLifetime
{
    private const int HoldersOfARound = 10;
    private static int _keys;

    private readonly LockKey _key = NewKey();
    private readonly ExpiringLock _lock = new();

    public Task InitializeAsync()
    {
        Skip.If(database.WhyMissing is not null, database.WhyMissing);
        return Task.CompletedTask;
    }

    public Task DisposeAsync()
    {
        _lock.Dispose();
        return Task.CompletedTask;
    }

    /// <summary>Each holder stands still at a random moment around its commit, while later ones are granted the
    /// lock.</summary>
    [SkippableFact]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Writes_Of10000HoldersThatStandStill_AreNeverLate()
    {
        var (late, refused) = await WriteAsync(pauses: 10_000, fences: true);

        Assert.Equal(0, late);
        Assert.InRange(refused, 1000, 9000);
    }

    [SkippableFact]
    public async Task Writes_WithoutFences_AreLate()
    {
        var (late, refused) = await WriteAsync(pauses: 1000, fences: false);

        Assert.InRange(late, 100, 900);
        Assert.Equal(0, refused);
    }

    [SkippableTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Fence_RaisedAgainByTheSameHold_IsTaken(bool synchronous)
    {
        var handle = await _lock.NextAsync(_key);

        await FenceAsync(handle, commit: true, synchronous);
        await FenceAsync(handle, commit: true, synchronous);

        var later = await _lock.NextAsync(_key);
        await FenceAsync(later, commit: false, synchronous);
        await FenceAsync(handle, commit: true, synchronous);
        await FenceAsync(later, commit: true, synchronous);
        var error = await Assert.ThrowsAsync<LockLostException>(
            () => FenceAsync(handle, commit: true, synchronous));
        Assert.Equal($"Lock '{_key}' is no longer held.", error.Message);
    }

    [SkippableFact]
    public async Task Fence_OfAnotherLock_IsAnotherRow()
    {
        var (first, other) = (await _lock.NextAsync(_key), await _lock.NextAsync(NewKey()));

        await FenceAsync(other, commit: true);
        await FenceAsync(first, commit: true);
    }

    [SkippableFact]
    public async Task FenceTable_CreatedAgain_KeepsItsRows()
    {
        var (handle, later) = (await _lock.NextAsync(_key), await _lock.NextAsync(_key));
        await FenceAsync(later, commit: true);

        await using (var connection = await database.OpenAsync())
        {
            await FenceTable.Default.CreateAsync(connection);
        }

        await Assert.ThrowsAsync<LockLostException>(() => FenceAsync(handle, commit: true));
    }

    [SkippableFact]
    public async Task FenceTable_CreatedBySeveralAtOnce_IsThereForAll()
    {
        var table = new FenceTable($"fences_{Interlocked.Increment(ref _keys)}");
        var handle = await _lock.NextAsync(_key);

        await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => Task.Run(async () =>
        {
            await using var connection = await database.OpenAsync();
            await table.CreateAsync(connection);
            await using var transaction = await connection.BeginTransactionAsync();
            await handle.FenceAsync(transaction, table);
            await transaction.CommitAsync();
        })));
    }

    [SkippableFact]
    public async Task FenceTable_ThatCannotBeCreated_SaysWhy()
    {
        await using var connection = await database.OpenAsync();

        var error = await Assert.ThrowsAnyAsync<DbException>(
            () => new FenceTable("nowhere.fences").CreateAsync(connection));

        // The table is missing because its schema is.
        Assert.Contains("nowhere", error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("fences", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData("fences; DROP TABLE orders")]
    [InlineData("fences\n")]
    [InlineData("\"a\"; DROP TABLE \"orders\"")]
    [InlineData("\"open.fences")]
    public void FenceTable_WithAnotherName_IsRefused(string name) =>
        Assert.Throws<ArgumentException>(() => new FenceTable(name));

    private static LockKey NewKey() => $"order-{Interlocked.Increment(ref _keys)}";

    private async Task FenceAsync(ILockHandle handle, bool commit, bool synchronous = false)
    {
        await using var connection = await database.OpenAsync();
        await using var transaction = await connection.BeginTransactionAsync();
        if (synchronous)
        {
            FenceTable.Default.Raise(transaction, handle.Key, handle.Token);
        }
        else
        {
            await handle.FenceAsync(transaction);
        }

        if (commit)
        {
            await transaction.CommitAsync();
        }
    }

    private async Task<(long Late, int Refused)> WriteAsync(int pauses, bool fences)
    {
        await using var connection = await database.OpenAsync();
        await Database.ExecuteAsync(connection, "DELETE FROM orders");
        var workers = database.LocksRows ? 4 : 1;
        var refused = await Task.WhenAll(Enumerable.Range(0, workers).Select(_ => Task.Run(
            () => WorkAsync(pauses / HoldersOfARound / workers, fences))));
        var late = await Database.ExecuteAsync(connection, "SELECT SUM(late) FROM orders");
        output.WriteLine($"{pauses} pauses: {late} late writes, {refused.Sum()} refused");
        return (Convert.ToInt64(late, CultureInfo.InvariantCulture), refused.Sum());
    }

    private async Task<int> WorkAsync(int rounds, bool fences)
    {
        using var expiring = new ExpiringLock();
        var refused = 0;
        for (var round = 0; round < rounds; round++)
        {
            refused += await RoundAsync(expiring, NewKey(), fences);
        }

        return refused;
    }

    /// <returns>How many writes the database refused.</returns>
    private async Task<int> RoundAsync(ExpiringLock expiring, LockKey key, bool fences)
    {
        var late = new List<PausedWriter>();
        PausedWriter? keeper = null;
        for (var i = 0; i < HoldersOfARound; i++)
        {
            var pause = (PausedWriter.Moment)Random.Shared.Next(4);
            var next = new PausedWriter(database, await expiring.NextAsync(key), pause, fences);
            if (!database.LocksRows && keeper is not null)
            {
                Assert.True(await keeper.GoOnAsync());
            }

            // It may wait for the row of the one before it, which therefore goes on.
            var begun = next.BeginAsync();
            Assert.True(keeper is null || await keeper.GoOnAsync());
            await begun;
            keeper = next.KeepsRow ? next : null;
            if (keeper is null)
            {
                late.Add(next);
            }
        }

        Assert.True(keeper is null || await keeper.GoOnAsync());
        var refused = 0;
        foreach (var writer in late.OrderBy(static _ => Random.Shared.Next()))
        {
            refused += await writer.GoOnAsync() ? 0 : 1;
        }

        return refused;
    }
}
