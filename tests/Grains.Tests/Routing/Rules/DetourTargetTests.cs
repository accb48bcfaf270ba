using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.TestKit;
using static LockActors.Grains.Tests.FakeRoutes;

namespace LockActors.Grains.Tests;

/// <summary>Which grains the calls on a detour reach.</summary>
public sealed class DetourTargetTests
{
    private static readonly string[] Keys = ["1", "2", "1"];

    private readonly SimClock _clock = new();
    private readonly FakeRoutes _routes = new() { StandbyOf = static key => Silos[key[0] - '0'] };

    private static RenewCall[] Renewals =>
        Array.ConvertAll(Keys, static key => new RenewCall { Key = key, LeaseId = default, Ttl = default });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Call_OnADetour_NeedsAStandbyUnlessItCanBeRelayedToItsGrain(bool isSilent)
    {
        var call = NewDetour(isSilent ? OneSilent : Healthy)
            .CallAsync<Target, Target>("2", ValueTask.FromResult, caller: default);
        _clock.Advance(1);

        Assert.Equal(
            isSilent ? new(LockGrainTypes.StandbyType, "2", Silos[2]) : new(LockGrainTypes.LockType, "2", null),
            await call.Soon());
    }

    [Fact]
    public async Task Call_OfASilosGrain_ReachesItsStandbyService() => Assert.Equal(
        new(LockGrainTypes.SiloStandbyType, "key", Silos[1]),
        await NewDetour(OneSilent).CallSiloAsync<Target, Target>(Silos[1], "key", ValueTask.FromResult));

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Batch_WhileOnlyAGatewayIsSilent_StaysWhole(bool isSiloKnown)
    {
        var silo = isSiloKnown ? Silos[0] : null;

        await NewDetour(Healthy).RenewManyAsync(Renewals, silo);

        var (target, calls) = Assert.Single(_routes.Batches);
        Assert.Equal(silo, target.Silo);
        Assert.Equal(Renewals, calls);
    }

    [Theory]
    [InlineData(nameof(OneSilent), true)]
    [InlineData(nameof(OneCutOff), true)]
    [InlineData(nameof(WithoutStandbys), false)]
    public async Task Batch_WhoseKeysMustBeLocated_IsDividedAmongTheirSilos(string found, bool isMarked)
    {
        var cluster = found switch
        {
            nameof(OneSilent) => OneSilent,
            nameof(OneCutOff) => OneCutOff,
            _ => WithoutStandbys,
        };

        var results = await NewDetour(cluster).RenewManyAsync(Renewals, silo: null);

        Assert.Equal(Keys, results.Select(static result => result.Message));
        Assert.Equal(
            [(Silos[1], 2), (Silos[2], 1)], _routes.Batches.Select(static it => (it.Target.Silo!, it.Calls.Length)));
        Assert.All(_routes.Batches.SelectMany(static it => it.Calls), it => Assert.Equal(isMarked, it.IsForStandby));
    }

    private Detour NewDetour(ClusterSurvey cluster) => new(_routes.NewRoute(), cluster, _clock);
}
