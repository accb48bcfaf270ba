using LockActors.Client;
using Microsoft.EntityFrameworkCore;

namespace LockActors.Fencing.Tests;

/// <summary>A seeded program of three workers, which create a context for two of three locks, so that any two contexts
/// share a lock. They keep writing after they have released or lost their locks. A write must be accepted exactly if
/// its context is the latest, and the database must equal a model on which the accepted writes are replayed.</summary>
internal sealed class RandomFencedProgram(BillingSystem system, IDbContextFactory<Billing> factory, int seed)
{
    private const int Steps = 100;

    /// <summary>Each change gets a number that depends on all that its context has read.</summary>
    private static readonly Action<Data, int>[] Changes =
    [
        static (data, number) => data.Invoices[0].Total = number,
        static (data, number) => data.Invoices[0].Lines.Add(new() { Amount = number }),
        static (data, number) => data.Invoices[0].Lines.RemoveAll(line => line.Amount % 2 == number % 2),
        static (data, number) => data.Payment.Fee = number,
        static (data, _) => data.Payment.Version++,
        static (data, number) => data.Profile.JsonList.Add(new() { Value = number }),
        static (data, number) => data.Profile.Document.Items.Add(new() { Value = number }),
        static (data, number) => data.Profile.Document.Pages = number,
        static (data, number) => data.ToggleLink(data.Invoices[number % 2]),
    ];

    private readonly Random _random = new(seed);
    private Data _model = null!;
    private Worker? _latest;

    public int Written { get; private set; }

    public int Refused { get; private set; }

    public async Task RunAsync()
    {
        await system.ResetAsync();
        _model = await StoredAsync();
        Worker[] workers = [await StartAsync(), await StartAsync(), await StartAsync()];
        var turn = 0;
        for (var step = 0; step < Steps; step++)
        {
            turn = _random.Next(5) == 0 ? _random.Next(workers.Length) : turn;
            if (_random.Next(7) == 0)
            {
                await workers[turn].Context.DisposeAsync();
                workers[turn] = await StartAsync();
            }

            await StepAsync(workers[turn]);
        }

        Array.ForEach(workers, static worker => worker.Context.Dispose());
    }

    private async Task<Worker> StartAsync()
    {
        system.ExpireLocks();
        var first = _random.Next(3);
        ILockHandle[] handles = [await system.LockAsync(first), await system.LockAsync((first + 1) % 3)];
        return _latest = new(await factory.CreateFencedAsync(handles), handles);
    }

    private Task StepAsync(Worker worker) => _random.Next(100) switch
    {
        < 5 => worker.Handles[_random.Next(2)].DisposeAsync().AsTask(),
        < 15 => RunCommandAsync(worker),
        < 50 when worker.Context.ChangeTracker.HasChanges() => SaveAsync(worker),
        _ => ChangeAsync(worker),
    };

    private async Task ChangeAsync(Worker worker)
    {
        worker.Data ??= await Data.ReadAsync(worker.Context);
        var change = Changes[_random.Next(Changes.Length)];
        change(worker.Data, worker.Data.Digest);
        worker.Unsaved.Add(change);
    }

    private Task SaveAsync(Worker worker)
    {
        var context = worker.Context;
        var isSynchronous = _random.Next(2) == 0;
        Func<Task> save = () => isSynchronous ? Task.FromResult(context.SaveChanges()) : context.SaveChangesAsync();
        return WriteAsync(worker, _random.Next(3) == 0 ? () => context.InTransactionAsync(isSynchronous, save) : save);
    }

    private async Task RunCommandAsync(Worker worker)
    {
        var context = worker.Context;
        context.ChangeTracker.Clear();
        worker.Data = null;
        worker.Unsaved.Clear();
        (Func<Task> Run, Action<Data, int> Effect)[] commands =
        [
            (() => context.Lines.ExecuteDeleteAsync(), (data, _) => data.Invoices[0].Lines.Clear()),
            (() => context.Invoices.ExecuteUpdateAsync(set => set.SetProperty(one => one.Total, one => one.Total + 1)),
                (data, _) => data.Invoices[0].Total++),
            (() => context.Database.ExecuteSqlRawAsync("""UPDATE "Payments" SET "Fee" = "Fee" + 1"""),
                (data, _) => data.Payment.Fee++),
        ];
        var (run, effect) = commands[_random.Next(commands.Length)];
        worker.Unsaved.Add(effect);
        await Assert.ThrowsAsync<InvalidOperationException>(run);
        await WriteAsync(worker, () => context.InTransactionAsync(isSynchronous: _random.Next(2) == 0, run));
    }

    private async Task WriteAsync(Worker worker, Func<Task> write)
    {
        var error = await Record.ExceptionAsync(write);
        if (worker == _latest)
        {
            Assert.True(error is null, $"Seed {seed}: The latest holder was refused. {error}");
            worker.Unsaved.ForEach(change => change(_model, _model.Digest));
            worker.Unsaved.Clear();
            Written++;
        }
        else
        {
            Assert.True(error is LockLostException, $"Seed {seed}: A stale holder was not refused. {error}");
            Refused++;
        }

        var stored = await StoredAsync();
        Assert.True(stored.Text == _model.Text, $"Seed {seed}: The database has {stored.Text}, not {_model.Text}.");
    }

    private async Task<Data> StoredAsync()
    {
        await using var reader = system.Open();
        return await Data.ReadAsync(reader);
    }

    private sealed record Data(List<Billing.Invoice> Invoices, Billing.Profile Profile, Billing.CardPayment Payment)
    {
        public string Text => string.Join(
            " | ",
            $"{Invoices[0].Total} {Payment.Fee} {Payment.Version} {Profile.Document.Pages}",
            string.Join(' ', Invoices[0].Lines.Select(static line => line.Amount).Order()),
            string.Join(' ', Profile.Invoices.Select(static invoice => invoice.Id).Order()),
            string.Join(' ', Profile.JsonList.Select(static one => one.Value)),
            string.Join(' ', Profile.Document.Items.Select(static one => one.Value)));

        public int Digest => Text.Aggregate(0, static (digest, letter) => ((digest * 31) + letter) % 1_000_003);

        public static async Task<Data> ReadAsync(Billing billing) => new(
            await billing.Invoices.Include(static one => one.Lines).OrderBy(static one => one.Id).ToListAsync(),
            await billing.Profiles.Include(static one => one.Invoices).AsSingleQuery().SingleAsync(),
            await billing.Payments.SingleAsync());

        public void ToggleLink(Billing.Invoice invoice)
        {
            if (!Profile.Invoices.Remove(invoice))
            {
                Profile.Invoices.Add(invoice);
            }
        }
    }

    private sealed class Worker(Billing context, ILockHandle[] handles)
    {
        public Billing Context => context;

        public ILockHandle[] Handles => handles;

        public Data? Data { get; set; }

        public List<Action<Data, int>> Unsaved { get; } = [];
    }
}
