using Microsoft.EntityFrameworkCore;

namespace LockActors.Fencing.Tests;

/// <summary>A context over the table of orders.</summary>
public sealed class Shop(DbContextOptions<Shop> options) : DbContext(options)
{
    public DbSet<Order> Orders => Set<Order>();

    /// <summary>Runs work in a transaction of the application, and commits it.</summary>
    /// <param name="isSynchronous">Whether the synchronous methods begin and commit the transaction.</param>
    /// <param name="work">The work.</param>
    public Task InTransactionAsync(bool isSynchronous, Func<Task> work) =>
        Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            await using var transaction =
                isSynchronous ? Database.BeginTransaction() : await Database.BeginTransactionAsync();
            await work();
            if (isSynchronous)
            {
                transaction.Commit();
            }
            else
            {
                await transaction.CommitAsync();
            }
        });

    protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.Entity<Order>(static order =>
    {
        order.ToTable("orders");
        order.Property(static one => one.Id).HasColumnName("id");
        order.Property(static one => one.Token).HasColumnName("token");
        order.Property(static one => one.Late).HasColumnName("late");
    });
}
