using System.Data;
using System.Data.Common;
using LockActors.Client;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;

namespace LockActors.Fencing.Tests;

/// <summary>Units of work under a lock.</summary>
public abstract partial class FencingSuite
{
    [SkippableTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task SaveChanges_OfAHolderThatStoodStill_IsRefused(bool synchronous)
    {
        await using var late = new Shop(await OptionsAsync());
        await using var next = new Shop(await OptionsAsync());
        var (first, second) = (await _lock.NextAsync(_key), await _lock.NextAsync(_key));
        await ReadAsync(late, first);
        await ReadAsync(next, second);

        var error = synchronous
            ? Assert.Throws<LockLostException>(() => late.SaveChanges())
            : await Assert.ThrowsAsync<LockLostException>(() => late.SaveChangesAsync());

        // What was refused has left nothing that the next holder would have to wait for.
        Assert.Equal(_key, error.Key);
        Assert.Equal(1, await next.SaveChangesAsync());
        Assert.Equal(second.Token.Value, await TokenInDatabaseAsync());
    }

    [SkippableFact]
    public async Task SaveChanges_OfAHolderThatIsNotFollowed_IsSavedAsOftenAsItLikes()
    {
        await using var shop = new Shop(await OptionsAsync());
        var handle = await _lock.NextAsync(_key);
        var order = await ReadAsync(shop, handle);

        Assert.Equal(1, await shop.SaveChangesAsync());
        order.Late = 7;
        Assert.Equal(1, shop.SaveChanges());
        Assert.Equal(handle.Token.Value, await TokenInDatabaseAsync());
    }

    [SkippableTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Fence_WithoutItsTable_ThrowsTheProvidersExceptionWithAdvice(bool byContext)
    {
        var table = new FenceTable($"fences_{Interlocked.Increment(ref _keys)}");
        var options = new DbContextOptionsBuilder<Shop>();
        database.Configure(options);
        options.UseLockFences(table);
        await using var shop = new Shop(options.Options);
        var handle = await _lock.NextAsync(_key);

        var error = await Assert.ThrowsAnyAsync<DbException>(() => shop.FenceAsync(handle));
        await (byContext ? shop.CreateLockFencesAsync() : table.CreateAsync(shop.Database.GetDbConnection()));

        Assert.Equal(shop.Database.GetDbConnection().GetType().Assembly, error.GetType().Assembly);
        Assert.Matches($"{table.Name} does not exist.*CreateLockFencesAsync", (string?)error.Data["LockActors.Advice"]);
        Assert.Equal(ConnectionState.Closed, shop.Database.GetDbConnection().State);
        await shop.FenceAsync(handle);
    }

    [SkippableFact]
    public async Task Raise_WithoutItsTable_ThrowsTheProvidersExceptionWithAdvice()
    {
        var table = new FenceTable($"fences_{Interlocked.Increment(ref _keys)}");
        await using var shop = new Shop(await OptionsAsync());
        var connection = shop.Database.GetDbConnection();
        await connection.OpenAsync();
        await using var transaction = await connection.BeginTransactionAsync();

        var error = Assert.ThrowsAny<DbException>(() => table.Raise(transaction, _key, new FencingToken(1)));

        Assert.Equal(connection.GetType().Assembly, error.GetType().Assembly);
        Assert.Matches($"{table.Name} does not exist.*CreateAsync", (string?)error.Data["LockActors.Advice"]);
    }

    [SkippableTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Transaction_OfTheApplication_IsFencedFromItsBeginning(bool synchronous)
    {
        await using var shop = new Shop(await OptionsAsync());
        var (first, second) = (await _lock.NextAsync(_key), await _lock.NextAsync(_key));
        await shop.FenceAsync(first);
        await FenceAsync(second, commit: true);

        await Assert.ThrowsAsync<LockLostException>(
            () => shop.InTransactionAsync(synchronous, () => Task.CompletedTask));

        await using var other = new Shop(await OptionsAsync());
        await Assert.ThrowsAsync<LockLostException>(
            () => other.InTransactionAsync(synchronous, () => other.FenceAsync(first)));
    }

    [SkippableFact]
    public async Task Context_OfAPool_ForgetsTheLocksOfItsLastUse()
    {
        var pool = new PooledDbContextFactory<Shop>(await OptionsAsync(), poolSize: 1);
        var (first, second) = (await _lock.NextAsync(_key), await _lock.NextAsync(_key));
        Shop used;
        await using (used = await pool.CreateDbContextAsync())
        {
            await used.FenceAsync(first);
        }

        await FenceAsync(second, commit: true);
        await using var again = await pool.CreateDbContextAsync();

        Assert.Same(used, again);
        (await again.Orders.SingleAsync(order => order.Id == _key.Value)).Late = 1;
        Assert.Equal(1, await again.SaveChangesAsync());
    }

    [SkippableFact]
    public async Task FenceAsync_OfAContextWithoutFences_SaysWhatToAdd()
    {
        var options = new DbContextOptionsBuilder<Shop>();
        database.Configure(options);
        await using var shop = new Shop(options.Options);
        var handle = await _lock.NextAsync(_key);

        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => shop.FenceAsync(handle));

        Assert.Equal("Shop has no fences: add UseLockFences() to its options.", error.Message);
    }

    /// <summary>Reads the order under a lock and changes it.</summary>
    private async Task<Order> ReadAsync(Shop shop, ILockHandle handle)
    {
        await shop.FenceAsync(handle);
        var order = await shop.Orders.SingleAsync(one => one.Id == _key.Value);
        order.Token = handle.Token.Value;
        return order;
    }

    /// <summary>The options of a context, whose order is in the database.</summary>
    private async Task<DbContextOptions<Shop>> OptionsAsync()
    {
        await using var connection = await database.OpenAsync();
        await Database.ExecuteAsync(
            connection, $"INSERT INTO orders (id, token, late) VALUES ('{_key}', 0, 0) ON CONFLICT (id) DO NOTHING");
        var options = new DbContextOptionsBuilder<Shop>().UseLockFences();
        database.Configure(options);
        return ((DbContextOptionsBuilder<Shop>)options).Options;
    }

    private async Task<long> TokenInDatabaseAsync()
    {
        await using var connection = await database.OpenAsync();
        return (long)(await Database.ExecuteAsync(connection, $"SELECT token FROM orders WHERE id = '{_key}'"))!;
    }
}
