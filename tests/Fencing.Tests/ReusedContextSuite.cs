using LockActors.Actors;
using LockActors.Client;
using LockActors.TestKit;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Xunit.Abstractions;

namespace LockActors.Fencing.Tests;

/// <summary>Contexts that outlive a lock, as those of a batch or a grain do.</summary>
public abstract class ReusedContextSuite : IAsyncLifetime
{
    private static readonly AcquireOptions Manual = new() { Renewal = Renewal.Manual };

    private readonly SimClock _clock = new();
    private readonly Database _database;
    private readonly ITestOutputHelper _output;
    private readonly LocalLockService _service;
    private readonly LockClient _locks;

    protected ReusedContextSuite(Database database, ITestOutputHelper output)
    {
        _database = database;
        _output = output;
        _service = new LocalLockService(time: _clock);
        _locks = new LockClient(_service, time: _clock);
    }

    /// <summary>Whether the tests call the synchronous methods to save, and to begin and commit transactions.</summary>
    protected virtual bool IsSynchronous => false;

    public async Task InitializeAsync()
    {
        Skip.If(_database.WhyMissing is not null, _database.WhyMissing);
        var rows = string.Join(',', Enumerable.Range(0, 200).Select(static id => $"('{id}', 0, 0)"));
        await RunAsync($"DELETE FROM lock_fences; DELETE FROM orders; INSERT INTO orders VALUES {rows}");
    }

    public Task DisposeAsync()
    {
        _locks.Dispose();
        _service.Dispose();
        return Task.CompletedTask;
    }

    [SkippableTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task NextOrder_AfterAnotherWorkerHandledTheFirst_IsSaved(bool isLocked)
    {
        await using var shop = new Shop(Options());
        await IncrementAsync(shop, "1");
        await IncrementElsewhereAsync("1");

        await using var handle = isLocked ? await FenceAsync(shop, "2") : null;
        (await ReadAsync(shop, "2")).Late++;

        Assert.Equal(1, await SaveAsync(shop));
    }

    [SkippableFact]
    public async Task Transaction_ThatBeginsBeforeTheNextFence_IsCommitted()
    {
        await using var shop = new Shop(Options());
        await IncrementAsync(shop, "1");
        await IncrementElsewhereAsync("1");

        await InTransactionAsync(shop, () => IncrementAsync(shop, "2"));

        Assert.Equal(3, await SumAsync());
    }

    [SkippableFact]
    public async Task Batch_Of200Orders_RaisesEachFenceTwice()
    {
        const string Count = "UPDATE orders SET token = token + 1 WHERE id = '0';";
        const string Trigger = "CREATE TRIGGER counts BEFORE INSERT ON lock_fences FOR EACH ROW";
        await using var shop = new Shop(Options());
        await RunAsync(shop.Database.IsSqlite()
            ? $"{Trigger} BEGIN {Count} END"
            : $"CREATE FUNCTION counts() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN {Count} RETURN NEW; END $$;"
                + $"{Trigger} EXECUTE FUNCTION counts()");

        for (var id = 0; id < 200; id++)
        {
            await IncrementAsync(shop, $"{id}");
        }

        await RunAsync(shop.Database.IsSqlite() ? "DROP TRIGGER counts" : "DROP FUNCTION counts CASCADE");
        Assert.Equal(400, await shop.Orders.SumAsync(static order => order.Token));
    }

    [SkippableFact]
    public async Task TrackedCounter_ThatAnotherHolderIncremented_IsReloaded()
    {
        await using var shop = new Shop(Options());

        await IncrementAsync(shop, "1");
        await IncrementElsewhereAsync("1");
        await IncrementAsync(shop, "1");

        Assert.Equal(3, await SumAsync());
    }

    [SkippableTheory]
    [InlineData(null, false)]
    [InlineData("1", false)]
    [InlineData("1", true)]
    [InlineData("2", false)]
    [InlineData("2", true)]
    public async Task UnsavedChange_AfterItsLockWasReleased_IsRefusedUntilReloaded(string? next, bool inTransaction)
    {
        await using var shop = new Shop(Options());
        var first = await FenceAsync(shop, "1");
        var order = await ReadAsync(shop, "1");
        order.Late += 10;
        await first.DisposeAsync();
        await IncrementElsewhereAsync("1");

        await using (next is null ? null : await FenceAsync(shop, next))
        {
            await Assert.ThrowsAsync<LockLostException>(() =>
                inTransaction ? InTransactionAsync(shop, () => SaveAsync(shop)) : SaveAsync(shop));
        }

        await shop.Entry(order).ReloadAsync();
        await IncrementAsync(shop, "1");
        Assert.Equal(2, await SumAsync());
    }

    [SkippableFact]
    public async Task UnsavedChange_WithNoHolderInBetween_IsSavedUnderTheNextLock()
    {
        await using var shop = new Shop(Options());
        await using (await FenceAsync(shop, "1"))
        {
            (await ReadAsync(shop, "1")).Late++;
        }

        await IncrementAsync(shop, "1");

        Assert.Equal(2, await SumAsync());
    }

    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task OutdatedEntity_ChangedUnderAnotherLock_IsRefused(bool inTransaction)
    {
        await using var shop = new Shop(Options());
        await IncrementAsync(shop, "1");
        await IncrementElsewhereAsync("1");
        await using var other = await FenceAsync(shop, "2");

        (await ReadAsync(shop, "1")).Late++;

        await Assert.ThrowsAsync<LockLostException>(() =>
            inTransaction ? InTransactionAsync(shop, () => SaveAsync(shop)) : SaveAsync(shop));
    }

    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Orders_ListedUnderOneLock_AreSavedUnderTheirOwn(bool inTransaction)
    {
        await using var shop = new Shop(Options());
        await using (await FenceAsync(shop, "1"))
        {
            await shop.Orders.LoadAsync();
        }

        await IncrementElsewhereAsync("1");
        await (inTransaction ? InTransactionAsync(shop, () => IncrementAsync(shop, "2")) : IncrementAsync(shop, "2"));

        Assert.Equal(2, await SumAsync());
    }

    [SkippableFact]
    public async Task LostLock_ThatIsNotDisposed_IsCheckedBesideTheNext()
    {
        await using var shop = new Shop(Options());
        await using var outer = await FenceAsync(shop, "1");
        _clock.Advance(Manual.Ttl * 2);
        await using var inner = await FenceAsync(shop, "2");
        await IncrementElsewhereAsync("1");

        (await ReadAsync(shop, "2")).Late++;

        await Assert.ThrowsAsync<LockLostException>(() => SaveAsync(shop));
    }

    [SkippableFact]
    public async Task Lock_WithASecondHandleThatIsReleased_IsStillChecked()
    {
        await using var shop = new Shop(Options());
        var shared = Manual with { Mode = LockMode.Shared };
        await using var outer = await _locks.AcquireAsync("1", shared);
        await shop.FenceAsync(outer);
        await using (var inner = await _locks.AcquireAsync("1", shared))
        {
            await shop.FenceAsync(inner);
        }

        _clock.Advance(Manual.Ttl * 2);
        await IncrementElsewhereAsync("1");

        await Assert.ThrowsAsync<LockLostException>(() => IncrementAsync(shop, "2"));
    }

    [SkippableFact]
    public async Task UntrackedWrites_AfterTheRelease_AreRefused()
    {
        await using var shop = new Shop(Options());
        await IncrementAsync(shop, "1");
        await IncrementElsewhereAsync("1");
        shop.ChangeTracker.Clear();
        await SaveAsync(shop);

        // The statement is refused, and so is the commit.
        await Assert.ThrowsAsync<LockLostException>(() => InTransactionAsync(
            shop, () => Assert.ThrowsAsync<LockLostException>(() => shop.Orders.ExecuteDeleteAsync())));
        await Assert.ThrowsAsync<LockLostException>(() => InTransactionAsync(
            shop, () => Task.FromResult(Assert.Throws<LockLostException>(() => shop.Orders.ExecuteDelete()))));
        shop.Update(new Order { Id = "1" });
        await Assert.ThrowsAsync<LockLostException>(() => SaveAsync(shop));
    }

    /// <summary>Each step starts or resumes a worker. Half of the workers keep their context, and half return it to a
    /// pool. A worker that wants a held lock waits until all paused holders have exceeded their TTL.</summary>
    [SkippableTheory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Workers_PausedBeyondTheirTtl_LoseNoIncrement(int seed)
    {
        var random = new Random(seed);
        var pool = new PooledDbContextFactory<Shop>(Options());
        var shops = Enumerable.Range(0, 6).Select(_ => pool.CreateDbContext()).ToArray();
        var paused = new ILockHandle?[shops.Length];
        var saved = 0;
        var refused = 0;
        for (var step = 0; step < 400; step++)
        {
            var worker = random.Next(shops.Length);
            var shop = shops[worker];
            if (paused[worker] is not { } handle)
            {
                var id = $"{random.Next(4)}";
                _clock.Advance(paused.Any(other => other?.Key.Value == id) ? Manual.Ttl * 2 : TimeSpan.Zero);
                paused[worker] = await FenceAsync(shop, id);
                (await ReadAsync(shop, id)).Late++;
                continue;
            }

            try
            {
                saved += await SaveAsync(shop);
            }
            catch (LockLostException error) when (error.Key == handle.Key && !handle.IsHeld)
            {
                refused++;
                await shop.Entry(await ReadAsync(shop, handle.Key.Value)).ReloadAsync();
            }

            await handle.DisposeAsync();
            paused[worker] = null;
            if (worker % 2 == 0)
            {
                await shop.DisposeAsync();
                shops[worker] = await pool.CreateDbContextAsync();
            }
        }

        Array.ForEach(shops, static shop => shop.Dispose());
        _output.WriteLine($"{saved} saved, {refused} refused, sum {await SumAsync()}");
        Assert.Equal(saved, await SumAsync());
        Assert.InRange(refused, 20, 150);
    }

    private static Task<Order> ReadAsync(Shop shop, string id) => shop.Orders.SingleAsync(order => order.Id == id);

    private async Task<int> SaveAsync(Shop shop) => IsSynchronous ? shop.SaveChanges() : await shop.SaveChangesAsync();

    private Task InTransactionAsync(Shop shop, Func<Task> work) => shop.InTransactionAsync(IsSynchronous, work);

    private async Task<ILockHandle> FenceAsync(Shop shop, string id)
    {
        var handle = await _locks.AcquireAsync(id, Manual);
        await shop.FenceAsync(handle);
        return handle;
    }

    private async Task IncrementAsync(Shop shop, string id)
    {
        await using var handle = await FenceAsync(shop, id);
        (await ReadAsync(shop, id)).Late++;
        await SaveAsync(shop);
    }

    private async Task IncrementElsewhereAsync(string id)
    {
        await using var shop = new Shop(Options());
        await IncrementAsync(shop, id);
    }

    private async Task<long> SumAsync()
    {
        await using var shop = new Shop(Options());
        return await shop.Orders.SumAsync(static order => order.Late);
    }

    private async Task RunAsync(string sql)
    {
        await using var connection = await _database.OpenAsync();
        await Database.ExecuteAsync(connection, sql);
    }

    private DbContextOptions<Shop> Options()
    {
        var options = new DbContextOptionsBuilder<Shop>();
        _database.Configure(options.UseLockFences());
        return options.Options;
    }
}
