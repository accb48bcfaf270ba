using LockActors.Actors;
using LockActors.Client;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;

namespace LockActors.UpgradeExtensions.Programs;

/// <summary>Fenced saves work with a context for each lock and with a reused one, and a stale save is refused.
/// </summary>
internal sealed class EntityFramework : IExtensionProgram
{
    private const string Key = "orders/1";

    public async Task RunAsync(StoredValues stored)
    {
        using var service = new LocalLockService();
        await using var locks = new LockClient(service, new() { MaxLocalHandoffs = 0 });
        await using var successor = new LockClient(service);
        await using var database = new SqliteConnection("Data Source=:memory:");
        await database.OpenAsync();
        await using var setup = new Shop(database);
        await setup.Database.EnsureCreatedAsync();
        await setup.CreateLockFencesAsync();
        setup.Add(new Order());
        await setup.SaveChangesAsync();

        for (var i = 0; i < 2; i++)
        {
            await using var own = new Shop(database);
            await ChargeAsync(locks, own);
        }

        Assert.Equal(2, await setup.ReadChargesAsync());

        await using var reused = new Shop(database);
        await ChargeAsync(locks, reused);
        await ChargeAsync(locks, reused);
        Assert.Equal(4, await setup.ReadChargesAsync());

        await using var stale = new Shop(database);
        await using var revoked = await locks.AcquireAsync(Key);
        await stale.FenceAsync(revoked);
        (await stale.Orders.SingleAsync()).Charges = 100;
        await service.RevokeAsync(Key);
        await ChargeAsync(successor, reused);
        await Assert.ThrowsAsync<LockLostException>(() => stale.SaveChangesAsync());
        Assert.Equal(5, await setup.ReadChargesAsync());
    }

    private static async Task ChargeAsync(LockClient locks, Shop shop)
    {
        await using var handle = await locks.AcquireAsync(Key);
        await shop.FenceAsync(handle);
        (await shop.Orders.SingleAsync()).Charges++;
        await shop.SaveChangesAsync();
    }

    private sealed class Order
    {
        public int Id { get; set; }

        public int Charges { get; set; }
    }

    private sealed class Shop(SqliteConnection database) : DbContext
    {
        public DbSet<Order> Orders => Set<Order>();

        public Task<int> ReadChargesAsync() => Orders.Select(order => order.Charges).SingleAsync();

        protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder) =>
            optionsBuilder.UseSqlite(database).UseLockFences();
    }
}
