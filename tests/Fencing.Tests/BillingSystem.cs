using LockActors.Actors;
using LockActors.Client;
using LockActors.TestKit;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.Logging;

namespace LockActors.Fencing.Tests;

/// <summary>Two invoices, each with lines of 10 and 90 and a lock of its own, an empty profile and a payment.
/// </summary>
internal sealed class BillingSystem : IDisposable
{
    private static readonly AcquireOptions Manual = new() { Renewal = Renewal.Manual };

    private readonly SimClock _clock = new();
    private readonly LocalLockService _service;
    private readonly LockClient _locks;
    private readonly Database _database;

    public BillingSystem(Database database)
    {
        _database = database;
        _service = new LocalLockService(time: _clock);
        _locks = new LockClient(_service, time: _clock);
    }

    public LogLines Log { get; } = new(LogLevel.Information);

    /// <summary>The commands that the contexts have run, without those on the fence table.</summary>
    public int Commands { get; private set; }

    public async Task ResetAsync()
    {
        await using var billing = Open();
        await _database.ResetAsync(billing, "Profiles", "Batches", "Invoices", "Payment");
        billing.AddRange(NewInvoice(1), NewInvoice(2), new Billing.Profile(), new Billing.CardPayment());
        await billing.SaveChangesAsync();

        static Billing.Invoice NewInvoice(int id) =>
            new() { Id = id, Lines = { new() { Amount = 10 }, new() { Amount = 90 } } };
    }

    public Billing Open() => new(Options().Options);

    public DbContextOptionsBuilder<Billing> Options()
    {
        var options = new DbContextOptionsBuilder<Billing>()
            .UseLoggerFactory(Log)
            .ConfigureWarnings(static events => events.Log((RelationalEventId.CommandExecuted, LogLevel.Debug)))
            .LogTo(static (id, _) => id == RelationalEventId.CommandExecuted, _ => Commands++);
        _database.Configure(options.UseLockFences());
        return options;
    }

    public ValueTask<ILockHandle> LockAsync(int id) => _locks.AcquireAsync($"invoices/{id}", Manual);

    public ValueTask<ILockHandle> LockUpgradeableAsync(int id) =>
        _locks.AcquireAsync($"invoices/{id}", Manual with { Mode = LockMode.Upgradeable });

    public async Task<ILockHandle> FenceAsync(Billing billing, int id)
    {
        var handle = await LockAsync(id);
        await billing.FenceAsync(handle);
        return handle;
    }

    public void ExpireLocks() => _clock.Advance(Manual.Ttl * 2);

    /// <summary>Locks, reads, changes, saves and releases an invoice.</summary>
    public async Task<Billing.Invoice> ChangeAsync(Billing billing, int id, Action<Billing.Invoice> change)
    {
        await using var handle = await FenceAsync(billing, id);
        var invoice = await billing.ReadAsync(id);
        change(invoice);
        await billing.SaveChangesAsync();
        return invoice;
    }

    public async Task<Billing.Invoice> StoredAsync(int id)
    {
        await using var billing = Open();
        return await billing.ReadAsync(id);
    }

    public void Dispose()
    {
        _locks.Dispose();
        _service.Dispose();
        Log.Dispose();
    }
}
