using Microsoft.EntityFrameworkCore;

namespace LockActors.Fencing.Tests;

/// <summary>A context over the table of orders.</summary>
public sealed class Shop(DbContextOptions<Shop> options) : DbContext(options)
{
    public DbSet<Order> Orders => Set<Order>();

    protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.Entity<Order>(static order =>
    {
        order.ToTable("orders");
        order.Property(static one => one.Id).HasColumnName("id");
        order.Property(static one => one.Token).HasColumnName("token");
        order.Property(static one => one.Late).HasColumnName("late");
    });
}
