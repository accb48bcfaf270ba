using LockActors.TestKit;
using NSubstitute;

namespace LockActors.Grains.Tests;

/// <summary>Which silo serves a key while a silo or a gateway is silent.</summary>
public sealed class KeyLocatorTests : IDisposable
{
    private readonly StandbyRig _rig = new();

    private KeyLocator Locator => _rig.Get<KeyLocator>();

    public void Dispose() => _rig.Dispose();

    [Theory]
    [InlineData(false, 2, false)]
    [InlineData(true, 1, true)]
    public async Task Locate_AKeyWithTwoActors_PrefersThatOfItsGrain(bool hasGrain, byte otherRank, bool isHere)
    {
        // A pending ping keeps a standby from returning its key.
        _rig.Self.OnPing = _rig.First.OnPing = static () => new TaskCompletionSource<bool>().Task;
        _ = hasGrain ? _rig.Table.Get("k") : _rig.Actors.Get("k");
        _rig.First.Rank = otherRank;

        Assert.Equal([(isHere ? _rig.Self : _rig.First).Address], await Locator.LocateAsync(["k"]));
        Assert.Empty(_rig.Grain.ReceivedCalls());
    }

    [Fact]
    public async Task Locate_KeysOfASilentSilo_SpreadsThemOverResponsiveSilosOnThisStore()
    {
        string[] keys = [.. Enumerable.Range(0, 30).Select(static number => $"k{number}")];
        _rig.Compare(_rig.First);
        _rig.First.Rank = 2;
        await _rig.SilenceAsync(_rig.First);
        Assert.Equal([_rig.Self.Address], (await Locator.LocateAsync(keys)).Distinct());

        _rig.Compare(_rig.Second);

        Assert.Equal([_rig.Self.Address, _rig.Second.Address], (await Locator.LocateAsync(keys)).Distinct().Order());
        Assert.Empty(_rig.Grain.ReceivedCalls());
    }

    [Fact]
    public async Task Locate_AtAFailingSiloThatKnowsNoOtherOnItsStore_ChoosesThisSilo()
    {
        _rig.Compare(_rig.First);
        _rig.Self.ReachesStore = false;
        await Poll.UntilAsync(
            async () => (await _rig.Peers.Health.CheckAsync()).CutOff is not [], "the cut", StandbyRig.Patience);
        _rig.First.Status = SiloStatus.Dead;

        Assert.Equal([_rig.Self.Address], await Locator.LocateAsync(["k"]));
    }

    [Fact]
    public async Task Locate_AnInactiveKeyWhileNoSiloIsSilent_ActivatesItsGrain()
    {
        _rig.Grain.When(static grain => grain.DescribeAsync().AsTask()).Do(_ => _rig.First.Rank = 2);

        Assert.Equal([_rig.First.Address], await Locator.LocateAsync(["k"]));
    }
}
