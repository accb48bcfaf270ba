using Orleans.Configuration;
using static LockActors.Grains.Tests.FakeRestorePeers;

namespace LockActors.Grains.Tests;

/// <summary>A new silo reads from the membership table whether its predecessors may have left leases.</summary>
public sealed class EarlierSilosTests
{
    private static readonly DateTime Now = new(2026, 1, 1, 12, 0, 0, DateTimeKind.Utc);

    private static readonly ClusterMembershipOptions Options = new()
    {
        IAmAliveTablePublishTimeout = TimeSpan.FromSeconds(20),
        NumMissedTableIAmAliveLimit = 2,
    };

    private static MembershipEntry Running => new() { SiloAddress = Second, Status = SiloStatus.Active };

    [Fact]
    public void Table_WithoutDeadSilos_ShowsNone() => Assert.Equal(default, EarlierSilos.Of([Running], Options, Now));

    [Theory]
    [InlineData(10, 5)]
    [InlineData(3600, 3560)]
    public void Crash_CountsFromItsDeclarationOrElseFromTheMissedHeartbeats(int seenAgo, int crashedAgo)
    {
        var earlier = EarlierSilos.Of([Dead(by: Second, seenAgo), Running], Options, Now);

        Assert.Equal(new(TimeSpan.FromSeconds(crashedAgo), EndedAgo: null), earlier);
    }

    [Fact]
    public void Shutdown_CountsOnlyIfNoOtherSiloRuns()
    {
        var stopped = Dead(by: First, seenAgo: 10);

        Assert.Equal(new(CrashedAgo: null, TimeSpan.FromSeconds(5)), EarlierSilos.Of([stopped], Options, Now));
        Assert.Equal(default, EarlierSilos.Of([stopped, Running], Options, Now));
    }

    private static MembershipEntry Dead(SiloAddress by, int seenAgo) => new()
    {
        SiloAddress = First,
        Status = SiloStatus.Dead,
        IAmAliveTime = Now.AddSeconds(-seenAgo),
        SuspectTimes = [new(by, Now.AddSeconds(-5))],
    };
}
