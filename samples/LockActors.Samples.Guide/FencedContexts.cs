using LockActors.Client;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Samples.Guide;

/// <summary>Fences Entity Framework Core with a new context for each lock.</summary>
internal static class FencedContexts
{
    /// <summary>Lets an earlier holder save after its successor. Returns true if that save was refused.</summary>
    public static async Task<bool> ShowAsync(ILockClient locks)
    {
        await using var database = new SqliteConnection("Data Source=:memory:");
        await database.OpenAsync();
        await using var services = new ServiceCollection()
            .AddDbContextFactory<Shop>(options => options.UseSqlite(database).UseLockFences())
            .BuildServiceProvider();
        var factory = services.GetRequiredService<IDbContextFactory<Shop>>();
        await CreateOrderAsync(factory);

        await using var handle = await locks.AcquireAsync("orders/42");
        await using var shop = await factory.CreateFencedAsync(handle);
        var order = await shop.Orders.SingleAsync();
        order.State = "cancelled";

        // This has the same effect as a pause in which the lease expires.
        await handle.ReleaseAsync();
        await ChargeAsync(locks, factory);
        try
        {
            await shop.SaveChangesAsync();
            return false;
        }
        catch (LockLostException)
        {
            return true;
        }
    }

    private static async Task ChargeAsync(ILockClient locks, IDbContextFactory<Shop> factory)
    {
        await using var handle = await locks.AcquireAsync("orders/42");
        await using var shop = await factory.CreateFencedAsync(handle);
        var order = await shop.Orders.SingleAsync();
        order.State = "charged";
        await shop.SaveChangesAsync();
    }

    private static async Task CreateOrderAsync(IDbContextFactory<Shop> factory)
    {
        await using var shop = await factory.CreateDbContextAsync();
        await shop.Database.EnsureCreatedAsync();
        shop.Orders.Add(new Order { Id = 42 });
        await shop.SaveChangesAsync();
    }

    private sealed class Shop(DbContextOptions<Shop> options) : DbContext(options)
    {
        public DbSet<Order> Orders => Set<Order>();

        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddLockFences(this);
    }

    private sealed class Order
    {
        public int Id { get; set; }

        public string State { get; set; } = "new";
    }
}
