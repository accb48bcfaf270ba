using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace LockActors.Fencing.Tests;

/// <summary>What a kept context does after another holder with mappings in which an entity is not simply one row:
/// inheritance, many-to-many links, JSON columns and composite keys.</summary>
public abstract class StaleMappingSuite(Database database) : IAsyncLifetime
{
    private readonly BillingSystem _system = new(database);
    private readonly Observer _observer = new();
    private Billing _kept = null!;

    public Task InitializeAsync()
    {
        Skip.If(database.WhyMissing is not null, database.WhyMissing);
        _kept = new(_system.Options().AddInterceptors(_observer).Options);
        return _system.ResetAsync();
    }

    public async Task DisposeAsync()
    {
        await _kept.DisposeAsync();
        _system.Dispose();
    }

    [SkippableTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task UnsavedChange_BesideAConflictThatNoStatementChecks_IsRefused(bool isOfTheSameEntity)
    {
        var payment = await UnderLockAsync(1, () => _kept.Payments.Single());
        var invoice = await UnderLockAsync(1, () => _kept.Invoices.Find(1)!);
        _ = isOfTheSameEntity ? payment.Fee++ : invoice.Total++;
        await ElsewhereAsync(AddHundred);
        await using var handle = await _system.FenceAsync(_kept, 1);

        payment.Fee++;

        await AssertRefusedAsync<LockLostException>();
    }

    [SkippableFact]
    public async Task UnsavedChange_BesideAConflictThatAnInterceptorSuppresses_IsRefused()
    {
        var profile = await UnderLockAsync(1, () => _kept.Profiles.Single());
        (await UnderLockAsync(1, () => _kept.Invoices.Find(1)!)).Total++;
        await ElsewhereAsync(static other => other.Profiles.Single().Version++);
        await using var handle = await _system.FenceAsync(_kept, 1);

        _observer.SuppressesConflicts = true;
        profile.Version++;

        await AssertRefusedAsync<DbUpdateConcurrencyException>();
    }

    [SkippableTheory]
    [InlineData(0)]
    [InlineData(7)]
    public async Task DerivedColumn_ThatNoOtherHolderChanged_IsSavedAsInRelease08(long tip)
    {
        await using var handle = await EditFeeBeforeFenceAsync(tip);

        await _kept.SaveChangesAsync();

        var stored = await _kept.Payments.AsNoTracking().SingleAsync();
        Assert.Equal((1, 1, 1, tip), (stored.Version, stored.Fee, stored.Card.Uses, stored.Tip));
    }

    [SkippableFact]
    public async Task DerivedColumn_ThatAnotherHolderChanged_IsCurrentAfterASaveOfAnotherColumn()
    {
        await using (await EditFeeBeforeFenceAsync(tip: 7))
        {
            await _kept.SaveChangesAsync();
        }

        await UnderLockAsync(2, () => _kept.Payments.Local.Single().Tip++);

        Assert.Equal(8, await _kept.Payments.SumAsync(static one => one.Tip));
    }

    [SkippableFact]
    public async Task DerivedTable_OfAnEntityWhoseTokenChanged_IsReloadedAndTheTokenStillConflicts()
    {
        var payment = await UnderLockAsync(1, () => _kept.Payments.Single());
        await ElsewhereAsync(AddHundred);

        await UnderLockAsync(1, () => payment.Fee++);

        Assert.Equal(101, await _kept.Payments.SumAsync(static one => one.Fee));
        await Assert.ThrowsAsync<DbUpdateConcurrencyException>(() => UnderLockAsync(1, () => payment.Version++));
    }

    [SkippableTheory]
    [InlineData(null, true, true)]
    [InlineData(1, true, true)]
    [InlineData(2, true, true)]
    [InlineData(1, false, true)]
    [InlineData(2, false, true)]
    [InlineData(1, true, false)]
    [InlineData(1, false, false)]
    [InlineData(2, false, false)]
    public async Task Link_LeftUnsavedBeforeAnotherHolder_IsRefused(int? next, bool detectsChanges, bool isAdded)
    {
        await LeaveLinkUnsavedAsync(detectsChanges, isAdded);
        await ElsewhereAsync(static other => other.Invoices.ToList().ForEach(static one => one.Total++));

        await using var handle = next is { } id ? await _system.FenceAsync(_kept, id) : null;
        _kept.ChangeTracker.DetectChanges();

        await AssertRefusedAsync<LockLostException>();
    }

    [SkippableTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Link_LeftUnsavedWithNoHolderInBetween_IsSaved(bool detectsChanges)
    {
        await LeaveLinkUnsavedAsync(detectsChanges, isAdded: true);

        await using var handle = await _system.FenceAsync(_kept, 1);
        _kept.ChangeTracker.DetectChanges();

        Assert.Equal(1, await _kept.SaveChangesAsync());
    }

    [SkippableTheory]
    [InlineData(null, true, true)]
    [InlineData(1, true, true)]
    [InlineData(2, true, true)]
    [InlineData(1, false, true)]
    [InlineData(2, false, true)]
    [InlineData(1, false, false)]
    [InlineData(2, false, false)]
    public async Task Link_OfEntitiesThatNoOtherHolderChanged_IsSavedAsInRelease08(
        int? next, bool detectsChanges, bool isAdded)
    {
        await LeaveLinkUnsavedAsync(detectsChanges, isAdded);
        await ElsewhereAsync(static other => other.Payments.Single().Fee++);

        await using var handle = next is { } id ? await _system.FenceAsync(_kept, id) : null;
        _kept.ChangeTracker.DetectChanges();

        Assert.Equal(1, await _kept.SaveChangesAsync());
    }

    [SkippableTheory]
    [InlineData(1, true)]
    [InlineData(2, true)]
    [InlineData(1, false)]
    public async Task Link_ToAnEntityThatAnotherHolderDeleted_IsRefused(int next, bool detectsChanges)
    {
        await LeaveLinkUnsavedAsync(detectsChanges, isAdded: true);
        await ElsewhereAsync(static other => other.Remove(other.Invoices.Find(2)!));

        await using var handle = await _system.FenceAsync(_kept, next);
        _kept.ChangeTracker.DetectChanges();

        await AssertRefusedAsync<LockLostException>();
    }

    [SkippableFact]
    public async Task Link_OfAnEntityThatIsAddedAfterTheRelease_IsSaved()
    {
        var invoice = await UnderLockAsync(1, () => _kept.Invoices.Find(1)!);
        await ElsewhereAsync(AddHundred);

        _kept.Add(new Billing.Profile { Invoices = { invoice } });
        await UnderLockAsync(1, () => invoice.Total++);

        Assert.Equal(1, await _kept.Profiles.SelectMany(static one => one.Invoices).CountAsync());
    }

    [SkippableTheory]
    [InlineData("array", 2)]
    [InlineData("array", null)]
    [InlineData("nested array", 2)]
    [InlineData("two properties", 2)]
    public async Task JsonColumn_ThatAnotherHolderChanged_IsNotRewrittenWithoutItsLock(string part, int? next)
    {
        var profile = await UnderLockAsync(1, () => _kept.Profiles.Single());
        await ElsewhereAsync(static other => Append(other.Profiles.Single()));
        await using var handle = next is { } id ? await _system.FenceAsync(_kept, id) : null;
        await _kept.ReadAsync(2);

        Action change = part switch
        {
            "array" => () => profile.JsonList.Add(new()),
            "nested array" => () => profile.Document.Items.Add(new()),
            _ => () => profile.Document.Words = ++profile.Document.Pages,
        };
        change();

        await AssertRefusedAsync<LockLostException>();
    }

    [SkippableFact]
    public async Task JsonColumn_ThatAnotherHolderChangedWithTheToken_IsAConflict()
    {
        var profile = await UnderLockAsync(1, () => _kept.Profiles.Single());
        await ElsewhereAsync(static other => Append(other.Profiles.Single()).Version++);

        await Assert.ThrowsAsync<DbUpdateConcurrencyException>(() => UnderLockAsync(2, () => Append(profile)));
    }

    [SkippableFact]
    public async Task JsonColumn_ThatNoOtherHolderChanged_IsSavedUnderOtherLocks()
    {
        var profile = await UnderLockAsync(1, () => Append(_kept.Profiles.Single()));
        await ElsewhereAsync(static other => other.Profiles.Single().Visits = new(1));

        await UnderLockAsync(2, () => Append(profile));
        await UnderLockAsync(3, () => Append(profile).JsonList[1].Value++);
        await UnderLockAsync(4, () => profile.JsonList.Remove(profile.JsonList[2]));
        await UnderLockAsync(4, () => profile.Document.Words = ++profile.Document.Pages);

        var stored = await _kept.Profiles.AsNoTracking().SingleAsync();
        Assert.Equal([100, 101], stored.JsonList.Select(static one => one.Value));
    }

    [SkippableFact]
    public async Task JsonArray_WithValuesThatItsSaveRounded_IsSavedAsInRelease08()
    {
        var profile = await UnderLockAsync(1, () => _kept.Profiles.Single());
        await UnderLockAsync(1, () => profile.Calls = [new()]);
        await ElsewhereAsync(static _ => { });
        await using var handle = await _system.FenceAsync(_kept, 2);

        profile.Calls.Add(new());
        await _kept.SaveChangesAsync();

        Assert.Equal(2, (await _kept.Profiles.AsNoTracking().SingleAsync()).Calls.Count);
    }

    [SkippableFact]
    public async Task JsonDocument_ThatNoOtherHolderChanged_CanBeReplacedUnderAnotherLock()
    {
        var profile = await UnderLockAsync(1, () => _kept.Profiles.Single());
        await ElsewhereAsync(AddHundred);

        await UnderLockAsync(2, () => profile.Document = new() { Pages = 1, Tags = ["a"], Items = [new()] });
        await UnderLockAsync(3, () => profile.Document = new() { Pages = 2, Items = [new()] });

        Assert.Equal(2, await _kept.Profiles.SumAsync(static one => one.Document.Pages));
    }

    [SkippableFact]
    public async Task JsonArray_BesideAPropertyThatAnotherHolderChanged_IsSavedAsInRelease08()
    {
        var profile = await UnderLockAsync(1, () => _kept.Profiles.Single());
        await ElsewhereAsync(static other => other.Profiles.Single().Document.Pages = 7);

        await UnderLockAsync(2, () => Append(profile));

        var stored = (await _kept.Profiles.AsNoTracking().SingleAsync()).Document;
        Assert.Equal((7, 1), (stored.Pages, stored.Items.Count));
    }

    [SkippableFact]
    public async Task JsonProperty_ThatIsChangedAlone_KeepsTheElementsOfAnotherHolder()
    {
        var profile = await UnderLockAsync(1, () => _kept.Profiles.Single());
        await ElsewhereAsync(static other => Append(other.Profiles.Single()));

        await UnderLockAsync(2, () => profile.Document.Pages++);

        Assert.Single((await _kept.Profiles.AsNoTracking().SingleAsync()).Document.Items);
    }

    [SkippableFact]
    public async Task JsonColumn_WithANullList_IsReloadedAndSavedAsInRelease07()
    {
        var profile = await UnderLockAsync(1, () => _kept.Profiles.Single());
        await ElsewhereAsync(static _ => { });

        await UnderLockAsync(1, () => profile.Visits = new(++profile.Document.Pages));
        await ElsewhereAsync(static other => other.Profiles.Single().Document.Tags = ["new"]);
        await ElsewhereAsync(static other => other.Profiles.Single().Preferences.Languages = ["en"]);

        Assert.Equal(["new"], await UnderLockAsync(1, () => profile.Document.Tags));
        Assert.Equal(["en"], profile.Preferences.Languages);
    }

    [SkippableFact]
    public async Task Entities_ThatAnotherHolderDeleted_AreOnlyDetachedAsInRelease07()
    {
        await LeaveLinkUnsavedAsync(detectsChanges: true, isAdded: true);
        await UnderLockAsync(1, () => Append(_kept.Profiles.Single()).Owned = new());
        await UnderLockAsync(1, () => _kept.Lines.ToList());
        await ElsewhereAsync(static other =>
        {
            other.Remove(other.Invoices.Find(2)!);
            other.RemoveRange(other.Lines);
            Append(other.Profiles.Single()).Owned = null;
        });
        HashSet<EntityState> states = [];
        _kept.ChangeTracker.StateChanged += (_, change) => states.Add(change.NewState);

        Assert.Empty(await UnderLockAsync(1, () => _kept.Invoices.Find(1)!.Lines));

        Assert.Equal([EntityState.Detached], states);
    }

    [SkippableFact]
    public async Task Reload_OfCompositeKeys_ReadsOnlyTheTrackedRowsAsInRelease07()
    {
        var range = Enumerable.Range(0, 40).ToList();
        await ElsewhereAsync(other => other.AddRange(
            range.SelectMany(_ => range, (name, day) => new Billing.Progress { Name = $"{name}", Day = day })));
        var diagonal = await UnderLockAsync(1, () => range.ConvertAll(at => _kept.Batches.Find($"{at}", at)!));
        await ElsewhereAsync(static other => other.Batches.ExecuteUpdate(set => set.SetProperty(one => one.Sum, 7)));
        var before = _observer.Reads;

        await using var handle = await _system.FenceAsync(_kept, 1);

        Assert.InRange(_observer.Reads - before, 40, 50);
        Assert.All(diagonal, static one => Assert.Equal(7, one.Sum));
    }

    [SkippableFact]
    public async Task Reload_OfCompositeKeysInASparseTable_TakesTwoQueriesOnAServer()
    {
        await ElsewhereAsync(static other => other.AddRange(
            Enumerable.Range(0, 200).Select(static at => new Billing.Progress { Name = $"{at}", Day = at })));
        var all = await UnderLockAsync(1, () => _kept.Batches.ToList());
        await ElsewhereAsync(static other => other.Batches.ExecuteUpdate(set => set.SetProperty(one => one.Sum, 7)));
        var before = _system.Commands;

        await using var handle = await _system.FenceAsync(_kept, 1);

        Assert.Equal(_kept.Database.IsSqlite() ? 13 : 2, _system.Commands - before);
        Assert.All(all, static one => Assert.Equal(7, one.Sum));
    }

    [SkippableTheory]
    [InlineData(229, true)]
    [InlineData(230, true)]
    [InlineData(1205, false)]
    public async Task Reload_ThatSqlServerFails_IsAWarningOnlyForAMissingPermission(int number, bool isWarning)
    {
        await UnderLockAsync(1, () => _kept.Payments.Single());
        await ElsewhereAsync(AddHundred);
        _observer.Failure = new SqlException(number);

        var error = await Record.ExceptionAsync(() => _system.FenceAsync(_kept, 1));

        Assert.Same(isWarning ? null : _observer.Failure, error);
        Assert.Equal(isWarning, _system.Log.All.Any(line => line.Contains("outdated", StringComparison.Ordinal)));
    }

    [SkippableTheory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task ProgressRow_EditedBeforeTheFence_IsRefusedWithTheRemedy(int next)
    {
        var progress = await UnderLockAsync(1, () => _kept.Add(new Billing.Progress()).Entity);
        await ElsewhereAsync(AddHundred);

        progress.Sum++;
        await using var handle = await _system.FenceAsync(_kept, next);

        var error = await AssertRefusedAsync<LockLostException>();
        Assert.Matches("The Progress .* only after FenceAsync", error.Message);
    }

    private static void AddHundred(Billing billing)
    {
        var payment = billing.Payments.Single();
        payment.Version++;
        payment.Fee += 100;
        billing.Invoices.Find(1)!.Total += 100;
    }

    private static Billing.Profile Append(Billing.Profile profile)
    {
        profile.JsonList.Add(new() { Value = 100 });
        profile.Document.Items.Add(new() { Value = 100 });
        return profile;
    }

    /// <param name="tip">What another holder saves before that, with a new concurrency token.</param>
    private async Task<IAsyncDisposable> EditFeeBeforeFenceAsync(long tip)
    {
        var payment = await UnderLockAsync(1, () => _kept.Payments.Single());
        await ElsewhereAsync(other => (other.Payments.Single().Version, other.Payments.Single().Tip) = (1, tip));
        payment.Fee++;
        payment.Card.Uses++;
        return await _system.FenceAsync(_kept, 1);
    }

    private async Task LeaveLinkUnsavedAsync(bool detectsChanges, bool isAdded)
    {
        await using var handle = await _system.FenceAsync(_kept, 1);
        var invoices = await _kept.Invoices.ToListAsync();
        var profile = await _kept.Profiles.SingleAsync();
        profile.Invoices.Add(invoices[0]);
        await _kept.SaveChangesAsync();
        _kept.ChangeTracker.AutoDetectChangesEnabled = detectsChanges;
        profile.Invoices.Clear();
        profile.Invoices.AddRange(isAdded ? invoices : []);
    }

    /// <summary>Locks, fences, works and saves on the kept context.</summary>
    private async Task<T> UnderLockAsync<T>(int id, Func<T> work)
    {
        await using var handle = await _system.FenceAsync(_kept, id);
        var result = work();
        await _kept.SaveChangesAsync();
        return result;
    }

    /// <summary>Runs another holder of lock 1.</summary>
    private async Task ElsewhereAsync(Action<Billing> work)
    {
        await using var other = _system.Open();
        await _system.ChangeAsync(other, 1, _ => work(other));
    }

    private async Task<TException> AssertRefusedAsync<TException>()
        where TException : Exception
    {
        var error = Assert.Throws<TException>(() => _kept.SaveChanges());
        Assert.Equal(error.Message, (await Assert.ThrowsAsync<TException>(() => _kept.SaveChangesAsync())).Message);
        return error;
    }

    /// <summary>Has a number and no SQLSTATE, like the exception of Microsoft.Data.SqlClient.</summary>
    private sealed class SqlException(int number) : DbException
    {
        public int Number => number;
    }

    /// <summary>Counts the reads of rows, and can fail commands or suppress concurrency conflicts.</summary>
    private sealed class Observer : SaveChangesInterceptor, IDbCommandInterceptor
    {
        public int Reads { get; private set; }

        public Exception? Failure { get; set; }

        public bool SuppressesConflicts { get; set; }

        public DbCommand CommandInitialized(CommandEndEventData eventData, DbCommand result) =>
            Failure is null ? result : throw Failure;

        public InterceptionResult DataReaderDisposing(
            DbCommand command, DataReaderDisposingEventData eventData, InterceptionResult result)
        {
            Reads += eventData.ReadCount;
            return result;
        }

        public override InterceptionResult ThrowingConcurrencyException(
            ConcurrencyExceptionEventData eventData, InterceptionResult result) =>
            SuppressesConflicts ? InterceptionResult.Suppress() : result;

        public override ValueTask<InterceptionResult> ThrowingConcurrencyExceptionAsync(
            ConcurrencyExceptionEventData eventData,
            InterceptionResult result,
            CancellationToken cancellationToken = default) => new(ThrowingConcurrencyException(eventData, result));
    }
}
