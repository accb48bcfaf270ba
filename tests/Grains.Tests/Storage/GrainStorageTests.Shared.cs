using LockActors.Actors;
using LockActors.Engine;

namespace LockActors.Grains.Tests;

/// <summary>A storage that does not tell all names apart.</summary>
public sealed partial class GrainStorageTests
{
    private static readonly LockKey SameToIt = "orders_42";
    private readonly RowStorage _folding = new() { FoldsSlashes = true };

    [Fact]
    public async Task Locks_ThatTheStorageKeepsInOneRow_HaveARowEach()
    {
        var (one, two) = (LeaseId.New(), LeaseId.New());
        await PlacedAsync(Silo(_folding), one);

        Assert.Equal(StoreOutcome.Done, (await PlaceSameAsync(Silo(_folding), two)).Outcome);

        Assert.Equal(one, (await Silo(_folding).LoadAsync(Key)).Lease!.Lease);
        Assert.Equal(two, (await Silo(_folding).LoadAsync(SameToIt)).Lease!.Lease);
        Assert.Equal(StoreRefusalKind.HeldByOther, (await PlaceSameAsync(Silo(_folding), LeaseId.New())).Refusal.Kind);
    }

    /// <summary>It was in the shared row before, so no token of that row may come again.</summary>
    [Fact]
    public async Task Lock_ThatGetsARowOfItsOwn_GoesOnAboveTheTokensOfBoth()
    {
        await PlacedAsync(Silo(_folding), LeaseId.New());

        var refusal = (await Silo(_folding).PlaceAsync(SameToIt, Effect(StoreVerb.Place, LeaseId.New()))).Refusal;

        Assert.Equal((StoreRefusalKind.FenceTooLow, _token), (refusal.Kind, refusal.Fence.Value));
    }

    /// <summary>A silo of an earlier release looks into the shared row alone.</summary>
    [Fact]
    public async Task Locks_InOneRow_ExcludeEachOtherBesideHoldsInMemorys()
    {
        var silo = Silo(_folding, besideEarlier: true);
        await PlacedAsync(silo, LeaseId.New());

        Assert.Null((await silo.LoadAsync(SameToIt)).Lease);
        Assert.Equal(StoreRefusalKind.HeldByOther, (await PlaceSameAsync(silo, LeaseId.New())).Refusal.Kind);
    }

    private ValueTask<StoreReply> PlaceSameAsync(GrainStorageLeaseStore silo, LeaseId lease)
    {
        _token++;
        return silo.PlaceAsync(SameToIt, Effect(StoreVerb.Place, lease));
    }
}
