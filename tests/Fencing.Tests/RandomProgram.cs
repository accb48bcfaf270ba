using LockActors.Client;
using Microsoft.EntityFrameworkCore;

namespace LockActors.Fencing.Tests;

/// <summary>A seeded program of two kept contexts, which read and change each invoice only under its own lock. The
/// changes of each accepted save are replayed on a model, so the model is the result of the saves in their order. Each
/// change depends on what it has read, so a stale one makes the database differ from the model.</summary>
internal sealed class RandomProgram(BillingSystem system, int seed)
{
    private const int Steps = 150;

    private readonly Random _random = new(seed);
    private readonly Dictionary<int, Billing.Invoice?> _model = [];
    private readonly List<string> _trace = [];

    public int Saved { get; private set; }

    public int Refused { get; private set; }

    private bool NestsLocks => seed % 4 == 0;

    public async Task RunAsync()
    {
        await system.ResetAsync();
        _model[1] = await system.StoredAsync(1);
        _model[2] = await system.StoredAsync(2);
        await using var first = system.Open();
        await using var second = system.Open();
        second.ChangeTracker.AutoDetectChangesEnabled = seed % 3 != 0;
        Worker[] workers = [new("A", first), new("B", second)];
        for (var step = 0; step < Steps; step++)
        {
            if (_random.Next(5) == 0)
            {
                Array.Reverse(workers);
            }

            await StepAsync(workers[0], workers[1]);
        }

        system.ExpireLocks();
    }

    private static string Describe(Billing.Invoice? invoice) => invoice is null
        ? "deleted"
        : $"{invoice.Total} [{string.Join(' ', invoice.Lines.Select(static line => line.Amount).Order())}]";

    private static long Digest(Billing.Invoice invoice) =>
        ((invoice.Total * 31) + (invoice.Lines.Sum(static line => line.Amount) * 17) + 1) % 1_000_003;

    private Task StepAsync(Worker worker, Worker other)
    {
        var id = worker.Handles.Count > 0 && !NestsLocks ? worker.Handles.Keys.Single() : 1 + (_random.Next(4) / 3);
        return _random.Next(100) switch
        {
            < 20 => SaveAsync(worker),
            < 22 => ClearAsync(worker),
            < 26 => ReloadAsync(worker),
            _ when !worker.Handles.ContainsKey(id) => LockAsync(worker, other, id),
            < 42 => ReleaseAsync(worker, id),
            _ when !worker.Fenced.Contains(id) => FenceAsync(worker, id),
            < 44 when worker.Unsaved.Count == 0 && _trace.Count > Steps / 2 => DeleteAsync(worker, id),
            _ => ChangeAsync(worker, id),
        };
    }

    private async Task LockAsync(Worker worker, Worker other, int id)
    {
        if (other.Handles.GetValueOrDefault(id) is { IsHeld: true })
        {
            Trace(other, "loses its lock");
            system.ExpireLocks();
        }

        Trace(worker, $"locks {id}");
        worker.Handles[id] = await system.LockAsync(id);
    }

    private async Task FenceAsync(Worker worker, int id)
    {
        Trace(worker, $"fences {id}");
        try
        {
            await worker.Context.FenceAsync(worker.Handles[id]);
            worker.Fenced.Add(id);
        }
        catch (LockLostException)
        {
            Require(NestsLocks || worker.HasLost, "The fence of a held lock was refused.");
            await ReleaseAsync(worker, id);
        }
    }

    private async Task ReleaseAsync(Worker worker, int id)
    {
        Trace(worker, $"releases {id}");
        worker.MayBeRefused |= worker.Unsaved.Count > 0;
        worker.Fenced.Remove(id);
        worker.Handles.Remove(id, out var handle);
        await handle!.DisposeAsync();
    }

    private async Task ChangeAsync(Worker worker, int id)
    {
        var kind = _random.Next(5);

        // Only a query finds new lines. It would also undo a removal that the context has not detected.
        var isQueried = kind > 0 && !worker.Unsaved.Exists(change => change.Id == id && change.IsQueried);
        if ((isQueried || !worker.Invoices.ContainsKey(id)) && await QueryAsync(worker.Context, id) is { } found)
        {
            worker.Invoices[id] = found;
        }

        if (!worker.Invoices.TryGetValue(id, out var invoice))
        {
            return;
        }

        Action<Billing.Invoice> apply = kind switch
        {
            1 => static one => one.Total += 1 + Digest(one),
            2 => static one => one.Lines.Add(new() { Amount = Digest(one) }),
            3 when invoice.Lines.Exists(static line => line.Id > 0) && worker.Unsaved.Count == 0 =>
                static one => one.Lines.Remove(one.Lines.MaxBy(static line => line.Amount)!),
            4 when invoice.Lines.Count > 0 =>
                static one => one.Lines.MinBy(static line => line.Amount)?.Amount += 1 + Digest(one),
            _ => static one => one.Total++,
        };
        apply(invoice);
        worker.Unsaved.Add(new(id, apply, isQueried));
        Trace(worker, $"changes {id} to {Describe(invoice)}");
    }

    private async Task DeleteAsync(Worker worker, int id)
    {
        if (await QueryAsync(worker.Context, id) is { } invoice)
        {
            Trace(worker, $"deletes {id}");
            worker.Context.Remove(invoice);
            worker.Unsaved.Add(new(id, _ => _model[id] = null, IsQueried: true));
            await SaveAsync(worker);
            await ClearAsync(worker);
        }
    }

    private async Task SaveAsync(Worker worker)
    {
        Trace(worker, "saves");
        try
        {
            worker.Context.ChangeTracker.DetectChanges();
            _ = _random.Next(2) == 0 ? worker.Context.SaveChanges() : await worker.Context.SaveChangesAsync();
        }
        catch (Exception error) when (error is LockLostException or DbUpdateConcurrencyException)
        {
            Refused++;
            Trace(worker, "is refused");
            var isDeleted = worker.Unsaved.Exists(change => _model[change.Id] is null);
            Require(NestsLocks || worker.HasLost || worker.MayBeRefused || isDeleted, $"Wrongly refused: {error}");
            await (isDeleted || _random.Next(3) == 0 ? ClearAsync(worker) : ReloadOrKeepAsync(worker));
            return;
        }

        await using var reader = system.Open();
        foreach (var changes in worker.Unsaved.GroupBy(static change => change.Id))
        {
            Saved++;
            Require(_model[changes.Key] is not null, "A change to a deleted invoice was accepted.");
            changes.ToList().ForEach(change => change.Apply(_model[changes.Key]!));
            var stored = Describe(await QueryAsync(reader, changes.Key));
            var expected = Describe(_model[changes.Key]);
            Require(stored == expected, $"A stale write left {stored} instead of {expected}.");
        }

        worker.ForgetChanges();
    }

    private Task ReloadOrKeepAsync(Worker worker) => _random.Next(3) == 0 ? Task.CompletedTask : ReloadAsync(worker);

    private async Task ReloadAsync(Worker worker)
    {
        // A reload undoes only the changes of properties, and only those of tracked entities.
        worker.Context.ChangeTracker.DetectChanges();
        var entries = worker.Context.ChangeTracker.Entries().ToList();
        if (entries.Exists(static entry => entry.State is EntityState.Added or EntityState.Deleted)
            || worker.Invoices.Keys.Any(id => _model[id] is null))
        {
            await ClearAsync(worker);
            return;
        }

        Trace(worker, "reloads");
        foreach (var entry in entries)
        {
            await entry.ReloadAsync();
        }

        worker.ForgetChanges();
    }

    private Task ClearAsync(Worker worker)
    {
        Trace(worker, "clears");
        worker.Context.ChangeTracker.Clear();
        worker.Invoices.Clear();
        worker.ForgetChanges();
        return Task.CompletedTask;
    }

    private static Task<Billing.Invoice?> QueryAsync(Billing context, int id) =>
        context.Invoices.Include(static one => one.Lines).SingleOrDefaultAsync(one => one.Id == id);

    private void Trace(Worker worker, string step) => _trace.Add($"{worker.Name} {step}");

    private void Require(bool condition, string violation) =>
        Assert.True(condition, condition ? null : $"Seed {seed}: {violation}\n{string.Join("; ", _trace)}");

    private sealed record Change(int Id, Action<Billing.Invoice> Apply, bool IsQueried);

    private sealed record Worker(string Name, Billing Context)
    {
        public Dictionary<int, ILockHandle> Handles { get; } = [];

        public HashSet<int> Fenced { get; } = [];

        public Dictionary<int, Billing.Invoice> Invoices { get; } = [];

        public List<Change> Unsaved { get; } = [];

        /// <summary>Whether the worker has released a lock before it saved its changes.</summary>
        public bool MayBeRefused { get; set; }

        public bool HasLost => Handles.Values.Any(static handle => !handle.IsHeld);

        public void ForgetChanges()
        {
            Unsaved.Clear();
            MayBeRefused = false;
        }
    }
}
