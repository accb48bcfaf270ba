using LockActors.TestKit;
using NSubstitute;

namespace LockActors.Grains.Tests;

/// <summary>In a store that records no holds, a scope re-enters its lock at a standby after the grain has loaded the
/// lease. The standby has left when that hold is released.</summary>
public sealed class UnrecordedHoldTests : IDisposable
{
    private readonly SimClock _clock = new();
    private readonly StandbyRig _rig = new();
    private readonly LockGrainServices _grainSilo;
    private readonly LockGrainServices _standbySilo;

    public UnrecordedHoldTests()
    {
        var store = new SharedLeaseStore(_clock) { RecordsHolders = false };
        _grainSilo = SiloServices.Create(Substitute.For<IGrainRuntime>(), _clock, store);
        _standbySilo = SiloServices.Create(Substitute.For<IGrainRuntime>(), _clock, store);
    }

    public void Dispose()
    {
        _grainSilo.Dispose();
        _standbySilo.Dispose();
        _rig.Dispose();
    }

    [Theory]
    [InlineData(true, ReleaseOutcome.Released)]
    [InlineData(false, ReleaseOutcome.NotHeld)]
    public async Task Release_OfAHoldThatNoSiloKnows_SucceedsIfTheStoreShowsAReentry(
        bool hasReentered, ReleaseOutcome expected)
    {
        var standby = _standbySilo.Table.Get(Some.Key);
        var grain = _grainSilo.Table.Get(Some.Key);
        var lease = (await standby.AcquireAsync(InScope(1))).Grant!.LeaseId;
        Assert.True(await grain.LoadAsync());
        Assert.Equal(hasReentered, hasReentered && (await standby.AcquireAsync(InScope(2))).IsGranted);

        var result = await new ReleaseLookup(_rig.Peers).ReleaseAsync(grain, lease, Some.Request(2));

        Assert.Equal(expected, result.Outcome);
        Assert.Equal(RenewOutcome.Renewed, (await grain.RenewAsync(lease, LockRequest.DefaultTtl)).Outcome);
    }

    private static LockRequest InScope(int number) =>
        new() { Id = Some.Request(number), ReentrancyScope = Some.Scope("a") };
}
