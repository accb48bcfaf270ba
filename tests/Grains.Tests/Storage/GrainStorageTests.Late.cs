using LockActors.Actors;
using LockActors.Engine;

namespace LockActors.Grains.Tests;

/// <summary>Writes that this silo gave up, and that the storage makes all the same.</summary>
public sealed partial class GrainStorageTests
{
    [Fact]
    public async Task Place_ThatLandsAfterItsTime_CannotReplaceALaterLease()
    {
        var (first, second) = (Silo(), Silo());
        var late = new TaskCompletionSource();
        await first.LoadAsync(Key);
        _rows.BeforeWrite = () => late.Task;
        var placing = PlaceAsync(first, LeaseId.New());
        _clock.Advance(3);
        Assert.Equal("test: TimeoutException: no answer in 3s", (await placing).Cause);
        _rows.BeforeWrite = null;
        var lease = LeaseId.New();
        await PlacedAsync(second, lease);

        late.SetResult();

        Assert.Equal(lease, (await first.LoadAsync(Key)).Lease!.Lease);
        Assert.Equal(StoreOutcome.Done, (await ExtendAsync(second, lease)).Outcome);
    }

    /// <summary>The removal writes the row even so. An unchanged copy would count as a renewal.</summary>
    [Fact]
    public async Task Remove_OfAnotherLeaseThanTheExpiredOne_DoesNotBringThatBack()
    {
        var silo = Silo();
        await PlacedAsync(silo, LeaseId.New());
        _clock.Advance(2 * Ttl);

        await silo.RemoveAsync(Key, Effect(StoreVerb.Remove, LeaseId.New()));

        Assert.Null((await silo.LoadAsync(Key)).Lease);
    }

    [Fact]
    public async Task Remove_OfAPlacingThatWasGivenUp_KeepsItFromLandingLate()
    {
        var silo = Silo();
        var (lease, late) = (LeaseId.New(), new TaskCompletionSource());
        _rows.BeforeWrite = () => late.Task;
        var placing = PlaceAsync(silo, lease);
        _clock.Advance(3);
        Assert.Equal(StoreOutcome.Failed, (await placing).Outcome);
        _rows.BeforeWrite = null;

        await silo.RemoveAsync(Key, Effect(StoreVerb.Remove, lease));
        late.SetResult();

        Assert.Null((await Silo().LoadAsync(Key)).Lease);
    }
}
