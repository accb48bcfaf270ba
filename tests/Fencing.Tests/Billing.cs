using Microsoft.EntityFrameworkCore;

namespace LockActors.Fencing.Tests;

/// <summary>A context of invoices with children, which has each kind of mapping that a reload must handle.</summary>
internal sealed class Billing(DbContextOptions<Billing> options) : DbContext(options)
{
    public DbSet<Invoice> Invoices => Set<Invoice>();

    public DbSet<Line> Lines => Set<Line>();

    public DbSet<Profile> Profiles => Set<Profile>();

    public DbSet<Progress> Batches => Set<Progress>();

    public DbSet<CardPayment> Payments => Set<CardPayment>();

    public Task<Invoice> ReadAsync(int id) =>
        Invoices.Include(static one => one.Lines).SingleAsync(one => one.Id == id);

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        modelBuilder.Entity<Invoice>().Property(static one => one.Id).ValueGeneratedNever();

        var profile = modelBuilder.Entity<Profile>();
        profile.Property(static one => one.Version).IsConcurrencyToken();
        profile.ComplexProperty(static one => one.Optional);
        profile.ComplexProperty(static one => one.Visits);
        profile.ComplexProperty(static one => one.Preferences).ToJson();
        profile.ComplexCollection(static one => one.ComplexList).ToJson();
        profile.OwnsOne(static one => one.Owned);
        profile.OwnsOne(static one => one.Address);
        profile.OwnsMany(static one => one.JsonList).ToJson();
        profile.OwnsOne(static one => one.Document).ToJson().OwnsMany(static one => one.Items);
        profile.OwnsMany(static one => one.Calls).ToJson().Property(static one => one.Price)
            .HasConversion(static price => (long)price, static stored => stored);
        profile.OwnsMany(static one => one.OwnedList).HasKey("Id");
        profile.HasMany(static one => one.Invoices).WithMany();

        modelBuilder.Entity<Payment>().UseTptMappingStrategy().Property(static one => one.Version).IsConcurrencyToken();

        var progress = modelBuilder.Entity<Progress>();
        progress.HasKey(static one => new { one.Name, one.Day });
        progress.Property(static one => one.Name).HasMaxLength(10).IsFixedLength();
        progress.Property(static one => one.Sum).HasPrecision(18, 2);
        progress.Property(static one => one.At).HasPrecision(0);
        progress.Property(static one => one.Details).HasColumnType(Database.IsNpgsql() ? "jsonb" : "text");
    }

    internal sealed class Invoice
    {
        public int Id { get; set; }

        public long Total { get; set; }

        public List<Line> Lines { get; } = [];
    }

    internal sealed class Line
    {
        public int Id { get; set; }

        public int InvoiceId { get; set; }

        public long Amount { get; set; }
    }

    internal sealed class Profile
    {
        public int Id { get; set; }

        public int Version { get; set; }

        public Ledger.Amount? Optional { get; set; }

        public Preferences Preferences { get; set; } = new();

        public Tally Visits { get; set; }

        public List<Ledger.Amount> ComplexList { get; set; } = [];

        public Ledger.Counter? Owned { get; set; }

        public Address? Address { get; set; }

        public List<Ledger.Counter> JsonList { get; set; } = [];

        public List<Call> Calls { get; set; } = [];

        public Document Document { get; set; } = new();

        public List<Ledger.Counter> OwnedList { get; set; } = [];

        public List<Invoice> Invoices { get; } = [];
    }

    internal class Payment
    {
        public int Id { get; set; }

        public int Version { get; set; }
    }

    internal sealed class CardPayment : Payment
    {
        public long Fee { get; set; }

        public long Tip { get; set; }

        public Card Card { get; set; } = new();
    }

    [Owned]
    internal sealed class Card
    {
        public int Uses { get; set; }
    }

    internal record struct Tally(int Count);

    internal sealed class Preferences
    {
        public List<string>? Languages { get; set; }
    }

    /// <summary>Has values that are rounded when they are written as JSON.</summary>
    internal sealed class Call
    {
        public TimeSpan Duration { get; set; } = TimeSpan.FromTicks(1_234_567);

        public double Price { get; set; } = 1.5;
    }

    internal sealed class Address
    {
        public string? Street { get; set; }
    }

    internal sealed class Document
    {
        public List<string>? Tags { get; set; }

        public int Pages { get; set; }

        public int Words { get; set; }

        public List<Ledger.Counter> Items { get; set; } = [];
    }

    internal sealed class Progress
    {
        public string Name { get; set; } = "batch";

        public int Day { get; set; }

        public Invoice? Current { get; set; }

        public decimal Sum { get; set; }

        public DateTime At { get; set; } = DateTime.UnixEpoch;

        public string Details { get; set; } = "{}";
    }
}
