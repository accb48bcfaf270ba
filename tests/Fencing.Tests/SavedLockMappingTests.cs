using Microsoft.EntityFrameworkCore;

namespace LockActors.Fencing.Tests;

/// <summary>An application stores saved locks in a table that it created with release 0.6.</summary>
public sealed class SavedLockMappingTests
{
    [Fact]
    public void SavedLock_MappedByConvention_HasTheColumnsOfRelease06()
    {
        using var database = new SavedLocks();

        var columns = database.Model.FindEntityType(typeof(SavedLock))!.GetProperties();

        Assert.Equal(["FencingToken", "Key", "Mode", "Secret", "Ttl"], columns.Select(column => column.Name).Order());
    }

    private sealed class SavedLocks() : DbContext(new DbContextOptionsBuilder().UseSqlite().Options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            var table = modelBuilder.Entity<SavedLock>();
            table.HasKey(saved => saved.Secret);
            table.Property(saved => saved.Key).HasConversion(key => key.Value, text => (LockKey)text);
            table.Property(saved => saved.FencingToken).HasConversion(token => token.Value, value => new(value));
        }
    }
}
