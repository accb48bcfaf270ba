using System.ComponentModel;
using System.Runtime.CompilerServices;
using System.Text;
using Microsoft.EntityFrameworkCore;

namespace LockActors.Fencing.Tests;

/// <summary>A context whose entities have a second table, which lacks their concurrency token.</summary>
internal sealed class Fares(DbContextOptions<Fares> options) : DbContext(options)
{
    public DbSet<Ride> Rides => Set<Ride>();

    public DbSet<Meter> Meters => Set<Meter>();

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        var trip = modelBuilder.Entity<Trip>().UseTptMappingStrategy();
        trip.Property(static one => one.Version).IsConcurrencyToken();

        var ride = modelBuilder.Entity<Ride>();
        ride.Property(static one => one.Fee).HasPrecision(18, 2);
        ride.ComplexProperty(static one => one.Detour);
        ride.Property(static one => one.Notes)
            .HasConversion(static notes => notes.ToString(), static text => new StringBuilder(text));
        ride.OwnsMany(static one => one.Stops).HasKey("Id");

        modelBuilder.Entity<Meter>()
            .HasChangeTrackingStrategy(ChangeTrackingStrategy.ChangingAndChangedNotifications)
            .SplitToTable("Readings", static table => _ = (table.Property("Day"), table.Property("Night")))
            .Property(static one => one.Version).IsConcurrencyToken();
    }

    internal class Trip
    {
        public int Id { get; set; }

        public int Version { get; set; }
    }

    internal sealed class Ride : Trip
    {
        public decimal Fee { get; set; }

        public int Tip { get; set; }

        public StringBuilder Notes { get; set; } = new();

        public Meter? Meter { get; set; }

        public Leg? Detour { get; set; } = new();

        public List<Ledger.Counter> Stops { get; } = [];
    }

    internal sealed class Leg
    {
        public int Miles { get; set; }

        public int Minutes { get; set; }
    }

    internal sealed class Meter : INotifyPropertyChanging, INotifyPropertyChanged
    {
        public event PropertyChangingEventHandler? PropertyChanging;

        public event PropertyChangedEventHandler? PropertyChanged;

        public int Id { get; set; }

        public int Version { get; set => Set(ref field, value); }

        public int Day { get; set => Set(ref field, value); }

        public int Night { get; set => Set(ref field, value); }

        private void Set(ref int storage, int value, [CallerMemberName] string name = "")
        {
            PropertyChanging?.Invoke(this, new(name));
            storage = value;
            PropertyChanged?.Invoke(this, new(name));
        }
    }
}
