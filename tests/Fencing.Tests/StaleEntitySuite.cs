using LockActors.TestKit;
using Microsoft.EntityFrameworkCore;

namespace LockActors.Fencing.Tests;

/// <summary>What a kept context does with its entities after another holder has had their lock.</summary>
public abstract class StaleEntitySuite(Database database) : IAsyncLifetime
{
    private readonly BillingSystem _system = new(database);
    private Billing _kept = null!;
    private Billing _other = null!;

    public static TheoryData<int> Seeds => [.. Enumerable.Range(0, TestLength.Of(6, 100))];

    public async Task InitializeAsync()
    {
        Skip.If(database.WhyMissing is not null, database.WhyMissing);
        _kept = _system.Open();
        _other = _system.Open();
        await _system.ResetAsync();
    }

    public async Task DisposeAsync()
    {
        await _kept.DisposeAsync();
        await _other.DisposeAsync();
        _system.Dispose();
    }

    [SkippableTheory]
    [Trait(TestLength.Name, TestLength.Medium)]
    [MemberData(nameof(Seeds))]
    public async Task RandomPrograms_OfTwoContexts_EndAsTheirAcceptedSavesInOrder(int block)
    {
        var programs = Enumerable.Range(block * 10, 10).Select(seed => new RandomProgram(_system, seed)).ToList();

        foreach (var program in programs)
        {
            await program.RunAsync();
        }

        Assert.True(programs.Sum(static program => program.Saved) >= 20);
        Assert.True(programs.Sum(static program => program.Refused) >= 5);
    }

    [SkippableTheory]
    [InlineData(null, true)]
    [InlineData(1, true)]
    [InlineData(2, true)]
    [InlineData(null, false)]
    [InlineData(1, false)]
    [InlineData(2, false)]
    public async Task Child_AddedUnderALostLock_IsRefused(int? next, bool detectsChanges)
    {
        _kept.ChangeTracker.AutoDetectChangesEnabled = detectsChanges;
        await using (await _system.FenceAsync(_kept, 1))
        {
            var invoice = await _kept.ReadAsync(1);
            await _kept.SaveChangesAsync();
            Charge(invoice);
            _system.ExpireLocks();
            await _system.ChangeAsync(_other, 1, Charge);
        }

        await using var handle = next is { } id ? await _system.FenceAsync(_kept, id) : null;
        _kept.ChangeTracker.DetectChanges();

        await AssertRefusedAsync<LockLostException>();
    }

    [SkippableTheory]
    [InlineData(null)]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Child_AddedToTheContextAfterTheRelease_IsSaved(int? next)
    {
        await _system.ChangeAsync(_kept, 1, Charge);
        await _system.ChangeAsync(_other, 1, Charge);

        _kept.Add(new Billing.Line { InvoiceId = 1 });
        await using var handle = next is { } id ? await _system.FenceAsync(_kept, id) : null;

        Assert.Equal(1, await _kept.SaveChangesAsync());
    }

    [SkippableFact]
    public async Task Child_ThatAnotherHolderDeleted_LeavesItsCollection()
    {
        await _system.ChangeAsync(_kept, 1, Sum);
        await _system.ChangeAsync(_other, 1, static one => one.Lines.RemoveAll(static line => line.Amount == 90));

        await _system.ChangeAsync(_kept, 1, invoice =>
        {
            _kept.ChangeTracker.Entries().ToList().ForEach(static entry => entry.Reload());
            Sum(invoice);
        });

        Assert.Equal(10, (await _system.StoredAsync(1)).Total);
    }

    [SkippableFact]
    public async Task Child_ThatAnotherHolderAdded_IsFoundByTheNextLoad()
    {
        var invoice = await _system.ChangeAsync(_kept, 1, Sum);
        await _system.ChangeAsync(_other, 1, Charge);
        await using var handle = await _system.FenceAsync(_kept, 1);

        await _kept.Entry(invoice).Collection(static one => one.Lines).LoadAsync();

        Assert.Equal(3, invoice.Lines.Count);
    }

    [SkippableTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Entity_ThatAnotherHolderDeleted_CannotBeChanged(bool addsChild)
    {
        var invoice = await _system.ChangeAsync(_kept, 1, Sum);
        await _system.ChangeAsync(_other, 1, one => _other.Remove(one));
        await using var handle = await _system.FenceAsync(_kept, 1);
        Assert.Equal(0, await _kept.SaveChangesAsync());

        Action<Billing.Invoice> change = addsChild ? Charge : static one => one.Total++;
        change(invoice);

        var error = await Assert.ThrowsAsync<DbUpdateConcurrencyException>(() => _kept.SaveChangesAsync());
        Assert.Same(invoice, Assert.Single(error.Entries).Entity);
    }

    [SkippableTheory]
    [Trait(TestLength.Name, TestLength.Medium)]
    [InlineData(610)]
    [InlineData(958)]
    public async Task RandomProgram_ThatRemovesAChildOfADeletedEntity_IsRefused(int seed)
    {
        var program = new RandomProgram(_system, seed);

        await program.RunAsync();

        Assert.NotEqual(0, program.Refused);
    }

    [SkippableTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Entity_ThatAnotherHolderDeleted_CanBeAddedAgain(bool isSameObject)
    {
        var deleted = await _system.ChangeAsync(_kept, 1, Sum);
        await _system.ChangeAsync(_other, 1, one => _other.Remove(one));
        await using var handle = await _system.FenceAsync(_kept, 1);

        Assert.Null(await _kept.Invoices.FindAsync(1));
        _kept.Add(isSameObject ? deleted : new() { Id = 1 }).Entity.Total = 7;
        await _kept.SaveChangesAsync();

        Assert.Equal(7, (await _system.StoredAsync(1)).Total);
    }

    [SkippableFact]
    public async Task Dependent_ThatAnotherHolderMovedFromADeletedEntity_IsNotChanged()
    {
        _kept.Add(new Billing.Progress { Current = await _kept.Invoices.FindAsync(1) });
        await _kept.SaveChangesAsync();
        await _system.ChangeAsync(_kept, 1, Sum);
        var profile = await ChangeProfileAsync(_kept, one => one.Invoices.AddRange(_kept.Invoices));
        await _system.ChangeAsync(_other, 1, _ => _other.Batches.Single().Current = _other.Invoices.Find(2));
        await _system.ChangeAsync(_other, 1, one => _other.Remove(one));

        await using var handle = await _system.FenceAsync(_kept, 1);

        Assert.Equal(0, await _kept.SaveChangesAsync());
        Assert.Equal(2, Assert.Single(profile.Invoices).Id);
    }

    [SkippableFact]
    public async Task OwnedEntity_WhoseColumnsAreAllNull_IsNotDeletedWithAReload()
    {
        await ChangeProfileAsync(_kept, static one => one.Address = new());
        await ChangeProfileAsync(_other, static _ => { });

        await ChangeProfileAsync(_kept, static one => one.Address!.Street = "High Street");

        Assert.Equal("High Street", (await _other.Profiles.AsNoTracking().SingleAsync()).Address?.Street);
    }

    [SkippableFact]
    public async Task Reload_OfManyEntities_TakesOneQueryForEachType()
    {
        await _system.ChangeAsync(
            _kept, 1, static one => one.Lines.AddRange(Enumerable.Range(0, 300).Select(_ => new Billing.Line())));
        await _system.ChangeAsync(_other, 1, Sum);
        var before = _system.Commands;

        await using var handle = await _system.FenceAsync(_kept, 1);

        Assert.Equal(2, _system.Commands - before);
        Assert.Contains(_system.Log.All, static line => line.Contains("types Invoice.", StringComparison.Ordinal));
    }

    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task ProgressRow_ThatTheDatabaseRounds_IsRefusedOnlyAfterAnotherWrite(bool isWritten)
    {
        var progress = _kept.Add(new Billing.Progress()).Entity;
        await _system.ChangeAsync(_kept, 1, _ => Advance());
        await _system.ChangeAsync(_other, 1, _ => _other.Batches.Single().Sum -= isWritten ? 0.01m : 0);

        var error = await Record.ExceptionAsync(() => _system.ChangeAsync(_kept, 2, _ => Advance()));

        Assert.Equal(isWritten ? typeof(LockLostException) : null, error?.GetType());

        void Advance()
        {
            progress.Sum += 9.99m * 1.19m;
            progress.At += TimeSpan.FromMilliseconds(1700);
            progress.Details = """{"b":1,"a":2}""";
        }
    }

    [SkippableTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task ComplexAndOwnedValues_ThatTwoContextsChangeInTurn_LoseNoChange(bool detectsChanges)
    {
        _kept.ChangeTracker.AutoDetectChangesEnabled = detectsChanges;
        await ChangeProfileAsync(_other, static _ => { });
        foreach (var billing in new[] { _kept, _other, _kept })
        {
            await ChangeProfileAsync(billing, Increment);
        }

        Assert.Equal("3 3 3 | 2 1 0 | 2 1 0 | 2 1 0 | 2 1 0", await DescribeProfileAsync());

        await ChangeProfileAsync(_other, static profile =>
        {
            profile.Optional = null;
            profile.Owned = null;
            profile.ComplexList.RemoveAt(0);
            Array.ForEach(ListsOf(profile), static list => list.RemoveAll(static one => one.Value == 2));
        });
        await ChangeProfileAsync(_kept, Increment);
        await ChangeProfileAsync(_other, Increment);

        Assert.Equal("5 2 2 | 3 2 1 0 | 3 2 1 0 | 3 2 1 0 | 3 2 1 0", await DescribeProfileAsync());
    }

    [SkippableFact]
    public async Task JsonArray_ThatHadAnUnsavedChangeAtTheReload_IsNotSavedWithAnother()
    {
        var profile = await ChangeProfileAsync(_kept, static _ => { });
        profile.JsonList.Add(new());
        await ChangeProfileAsync(_other, Increment);
        await using var handle = await _system.FenceAsync(_kept, 1);

        profile.JsonList = [new()];

        await AssertRefusedAsync<LockLostException>();
    }

    [SkippableFact]
    public async Task ManyToManyLink_ThatAnotherHolderDeleted_LeavesItsCollection()
    {
        var profile = await ChangeProfileAsync(_kept, one => one.Invoices.AddRange(_kept.Invoices));
        await ChangeProfileAsync(_other, one =>
        {
            _other.Entry(one).Collection(static one => one.Invoices).Load();
            one.Invoices.RemoveAll(static invoice => invoice.Id == 1);
        });

        await ChangeProfileAsync(_kept, static _ => { });

        Assert.Equal(2, Assert.Single(profile.Invoices).Id);
    }

    [SkippableFact]
    public async Task ConcurrencyConflict_OfAnUnsavedChange_CanBeResolvedUnderTheNextLock()
    {
        var profile = await ChangeProfileAsync(_kept, static _ => { });
        profile.Version = 7;
        await ChangeProfileAsync(_other, static one => one.Version = 1);
        await using var handle = await _system.FenceAsync(_kept, 1);

        await AssertRefusedAsync<DbUpdateConcurrencyException>();
        _kept.Entry(profile).Property(static one => one.Version).OriginalValue = 1;

        Assert.Equal(1, await _kept.SaveChangesAsync());
    }

    private static void Charge(Billing.Invoice invoice) => invoice.Lines.Add(new() { Amount = 5 });

    private static void Sum(Billing.Invoice invoice) => invoice.Total = invoice.Lines.Sum(static line => line.Amount);

    private static List<Ledger.Counter>[] ListsOf(Billing.Profile profile) =>
        [profile.JsonList, profile.Document.Items, profile.OwnedList];

    private static void Increment(Billing.Profile profile)
    {
        profile.Visits = new(profile.Visits.Count + 1);
        (profile.Optional ??= new()).Value++;
        (profile.Owned ??= new()).Value++;
        profile.ComplexList.ForEach(static one => one.Value++);
        profile.ComplexList.Add(new());
        foreach (var list in ListsOf(profile))
        {
            list.ForEach(static one => one.Value++);
            list.Add(new());
        }
    }

    private async Task<Billing.Profile> ChangeProfileAsync(Billing billing, Action<Billing.Profile> change)
    {
        await using var handle = await _system.FenceAsync(billing, 1);
        Assert.All(_system.Log.All, static line => Assert.DoesNotContain("outdated", line, StringComparison.Ordinal));
        var profile = billing.Profiles.Local.SingleOrDefault() ?? await billing.Profiles.SingleAsync();
        billing.ChangeTracker.DetectChanges();
        Assert.False(billing.ChangeTracker.HasChanges(), billing.ChangeTracker.DebugView.ShortView);
        change(profile);
        billing.ChangeTracker.DetectChanges();
        await billing.SaveChangesAsync();
        return profile;
    }

    private async Task<string> DescribeProfileAsync()
    {
        var profile = await _kept.Profiles.AsNoTracking().SingleAsync();
        var lists = ListsOf(profile).Select(static list => list.Select(static one => one.Value))
            .Prepend(profile.ComplexList.Select(static one => one.Value))
            .Select(static values => string.Join(' ', values.OrderDescending()));
        return $"{profile.Visits.Count} {profile.Optional?.Value} {profile.Owned?.Value} | {string.Join(" | ", lists)}";
    }

    private async Task AssertRefusedAsync<TException>()
        where TException : Exception
    {
        Assert.Throws<TException>(() => _kept.SaveChanges());
        await Assert.ThrowsAsync<TException>(() => _kept.SaveChangesAsync());
    }
}
