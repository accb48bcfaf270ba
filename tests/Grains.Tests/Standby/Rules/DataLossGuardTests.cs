using LockActors.TestKit;
using Microsoft.Extensions.Options;

namespace LockActors.Grains.Tests;

/// <summary>After a data loss, no standby serves until the other silos could restore their leases.</summary>
public sealed class DataLossGuardTests : IDisposable
{
    private const int RoundSeconds = 3;

    private readonly StandbyRig _rig = new();

    public enum Obstacle
    {
        Unreachable,
        FoundSilent,
        ShuttingDown,
        CutOffFromStore,
        WithoutManifest,
    }

    public static IEnumerable<object[]> Obstacles =>
        from obstacle in Enum.GetValues<Obstacle>()
        from silo in Enumerable.Range(0, 2)
        select new object[] { obstacle, silo };

    private SimClock Clock => _rig.GuardClock;

    private bool Refuses => _rig.Get<DataLossGuard>().MayLackLeases;

    public void Dispose() => _rig.Dispose();

    [Fact]
    public async Task Serve_AfterADataLoss_IsRefusedUntilEverySiloHasAnsweredTwice()
    {
        List<bool> servedAtPings = [];
        _rig.First.OnPing = () =>
        {
            servedAtPings.Add(_rig.Admission.MayServe);
            return Task.FromResult(true);
        };
        await LoseDataAsync();

        Assert.True(await RefusesAfterAsync(RoundSeconds - 1));
        Assert.False(await RefusesAfterAsync(1));

        Assert.True(_rig.Admission.MayServe);
        Assert.Equal([false, false], servedAtPings);
    }

    [Theory]
    [MemberData(nameof(Obstacles))]
    public async Task Serve_AfterADataLossBesideASiloThatCannotAnswer_IsRefusedForMaxTtl(Obstacle obstacle, int silo)
    {
        const int Rounds = 5;
        _rig.Get<IOptions<LockGrainOptions>>().Value.Limits =
            LockLimits.Default.WithMaxTtl(TimeSpan.FromSeconds(Rounds * RoundSeconds));
        await DisturbAsync(silo == 0 ? _rig.First : _rig.Second, obstacle);
        await LoseDataAsync();

        for (var round = 0; round < Rounds; round++)
        {
            Assert.True(await RefusesAfterAsync(RoundSeconds));
        }

        Assert.False(await RefusesAfterAsync(RoundSeconds));
    }

    [Fact]
    public async Task Serve_BesideASiloThatHangsAfterItsFirstAnswer_NeedsTwoMoreAnswers()
    {
        await LoseDataAsync();
        _rig.First.OnPing = FakePeer.Unreachable;
        Assert.True(await RefusesAfterAsync(RoundSeconds));

        _rig.First.OnPing = static () => Task.FromResult(true);

        Assert.True(await RefusesAfterAsync(RoundSeconds));
        Assert.False(await RefusesAfterAsync(RoundSeconds));
    }

    [Fact]
    public async Task Serve_AfterASecondDataLossDuringTheFirst_IsRefusedForAWholeRoundMore()
    {
        await LoseDataAsync();
        Clock.Advance(RoundSeconds - 1);

        _rig.ReportDataLoss();
        await UntilAsync(() => Clock.ArmedTimers == 2);

        Assert.True(await RefusesAfterAsync(RoundSeconds - 1));
        Assert.False(await RefusesAfterAsync(1));
    }

    private static Task UntilAsync(Func<bool> condition) =>
        Poll.UntilAsync(condition, "the guard's next round", StandbyRig.Patience);

    private async Task LoseDataAsync()
    {
        await _rig.StartDataLossGuardAsync();
        _rig.ReportDataLoss();
        await UntilAsync(() => Clock.ArmedTimers > 0);
    }

    private async Task<bool> RefusesAfterAsync(int seconds)
    {
        await Task.Run(() => Clock.Advance(seconds));
        await UntilAsync(() => Clock.ArmedTimers > 0 || !Refuses);
        return Refuses;
    }

    private Task DisturbAsync(FakePeer silo, Obstacle obstacle)
    {
        _rig.Compare(silo);
        silo.OnPing = obstacle == Obstacle.Unreachable ? FakePeer.Unreachable : silo.OnPing;
        silo.Status = obstacle == Obstacle.ShuttingDown ? SiloStatus.ShuttingDown : silo.Status;
        silo.ReachesStore = obstacle != Obstacle.CutOffFromStore;
        silo.GrainTypes = obstacle == Obstacle.WithoutManifest ? null : silo.GrainTypes;
        return obstacle == Obstacle.FoundSilent ? _rig.SilenceAsync(silo) : Task.CompletedTask;
    }
}
