using Microsoft.EntityFrameworkCore;

namespace LockActors.Fencing.Tests;

/// <summary>A kept context edits a table without a concurrency token before its fence, and after another holder has
/// changed that token.</summary>
public abstract class RowMergeSuite(Database database) : IAsyncLifetime
{
    private readonly BillingSystem _system = new(database);
    private readonly Fares.Ride _ride = new() { Fee = 1, Stops = { new(), new() } };
    private readonly Fares.Meter _meter = new();
    private Fares _kept = null!;

    private Fares.Ride Stored => _kept.Rides.AsNoTracking().Single();

    public async Task InitializeAsync()
    {
        Skip.If(database.WhyMissing is not null, database.WhyMissing);
        _kept = Open();
        await database.ResetAsync(_kept, "Trip", "Meters");
        await UnderLockAsync(_kept, () => _kept.AddRange(_ride, _meter));
    }

    public async Task DisposeAsync()
    {
        await _kept.DisposeAsync();
        _system.Dispose();
    }

    [SkippableFact]
    public async Task Column_ThatAnEarlierSaveRounded_IsSavedAsInRelease08()
    {
        await UnderLockAsync(_kept, () => _ride.Fee = 1.234m);
        await ElsewhereAsync(static ride => ride.Tip = 7);

        _ride.Fee = 2;
        await UnderLockAsync(_kept);

        Assert.Equal((2, 2, 7), (_ride.Fee, Stored.Fee, Stored.Tip));
    }

    [SkippableFact]
    public async Task Column_WithEditsOfAnOwnedCollection_IsSavedAsInRelease08()
    {
        await ElsewhereAsync(static ride => ride.Tip = 7);

        _ride.Fee++;
        _ride.Stops[0].Value = 1;
        _ride.Stops[1] = new() { Value = 2 };
        await UnderLockAsync(_kept);

        Assert.Equal([1, 2], Stored.Stops.Select(static one => one.Value).Order());
    }

    [SkippableFact]
    public async Task OwnedElement_ThatAnotherHolderChanged_IsRefused()
    {
        await ElsewhereAsync(static ride => ride.Stops.ForEach(static one => one.Value = 7));

        _ride.Fee++;
        _ride.Stops[0].Value++;

        await Assert.ThrowsAsync<LockLostException>(() => UnderLockAsync(_kept));
    }

    [SkippableFact]
    public async Task OptionalComplexProperty_ThatBothHoldersEdited_GetsBothValues()
    {
        await ElsewhereAsync(static ride => ride.Detour!.Miles = 7);

        _ride.Detour!.Minutes++;
        await UnderLockAsync(_kept);
        await UnderLockAsync(_kept, () => _ride.Detour.Miles++);

        Assert.Equal((8, 1), (Stored.Detour!.Miles, Stored.Detour.Minutes));
    }

    [SkippableFact]
    public async Task OptionalComplexProperty_ThatAnotherHolderRemoved_IsRefused()
    {
        await ElsewhereAsync(static ride => ride.Detour = null);

        _ride.Detour!.Minutes++;

        await Assert.ThrowsAsync<LockLostException>(() => UnderLockAsync(_kept));
    }

    [SkippableFact]
    public async Task Entity_WhoseChangesAreAcceptedLater_LosesNoUpdate()
    {
        await ElsewhereAsync(static ride => ride.Tip = 7);
        _ride.Fee++;

        await UnderLockAsync(_kept, () =>
        {
            _kept.SaveChanges(acceptAllChangesOnSuccess: false);
            Assert.Equal("Fee", Assert.Single(_kept.Entry(_ride).Properties, one => one.IsModified).Metadata.Name);
            _kept.ChangeTracker.AcceptAllChanges();
            _ride.Tip++;
        });

        Assert.Equal((2, 8), (Stored.Fee, Stored.Tip));
    }

    [SkippableFact]
    public async Task Entity_WithoutOriginalValues_LosesNoUpdateOfAnotherColumn()
    {
        await using var other = Open();
        await UnderLockAsync(other, () => other.Meters.Single().Night = other.Meters.Single().Version = 7);

        _meter.Day++;
        await UnderLockAsync(_kept);
        await UnderLockAsync(_kept, () => _meter.Night++);

        Assert.Equal(8, await _kept.Meters.SumAsync(static one => one.Night));
    }

    [SkippableFact]
    public async Task Save_ThatIsRepeated_SucceedsAsInRelease08()
    {
        await ElsewhereAsync(static ride => ride.Tip = 7);
        _ride.Fee++;

        await UnderLockAsync(_kept, () => _kept.SaveChanges(acceptAllChangesOnSuccess: false));

        Assert.Equal((2, 7), (Stored.Fee, Stored.Tip));
    }

    [SkippableFact]
    public async Task Save_RaisesTheEventsAndKeepsTheNavigationsOfRelease08()
    {
        await UnderLockAsync(_kept, () => _ride.Meter = _meter);
        await ElsewhereAsync(static ride => (ride.Tip, ride.Meter) = (7, new()));
        List<EntityState> states = [];
        _kept.ChangeTracker.StateChanged += (_, change) => states.Add(change.NewState);

        _ride.Fee++;
        await UnderLockAsync(_kept);

        Assert.Equal([EntityState.Modified, EntityState.Unchanged], states);
        Assert.Same(_meter, _ride.Meter);
    }

    [SkippableFact]
    public async Task ConvertedClass_WithoutAComparer_IsSavedAsInRelease08()
    {
        await ElsewhereAsync(static ride => ride.Tip = 7);

        _ride.Notes = new("late");
        await UnderLockAsync(_kept);

        Assert.Equal("late", Stored.Notes.ToString());
    }

    private Fares Open()
    {
        var options = new DbContextOptionsBuilder<Fares>();
        database.Configure(options.UseLockFences());
        return new(options.Options);
    }

    private async Task UnderLockAsync(Fares fares, Action? work = null)
    {
        await using var handle = await _system.LockAsync(1);
        await fares.FenceAsync(handle);
        work?.Invoke();
        await fares.SaveChangesAsync();
    }

    private async Task ElsewhereAsync(Action<Fares.Ride> work)
    {
        await using var other = Open();
        await UnderLockAsync(other, () =>
        {
            var ride = other.Rides.Single();
            ride.Version++;
            work(ride);
        });
    }
}
