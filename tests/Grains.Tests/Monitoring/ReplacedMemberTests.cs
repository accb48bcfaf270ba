using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.Monitoring;
using LockActors.TestKit;
using NSubstitute;
using NSubstitute.Extensions;

namespace LockActors.Grains.Tests;

/// <summary>A dead silo is replaced once the cluster has regained its size. Times are seconds, and the membership
/// options are Orleans' defaults: a heartbeat every 30 s, and three probes of 5 s.</summary>
public sealed class ReplacedMemberTests
{
    private readonly List<MembershipEntry> _rows = [];

    public ReplacedMemberTests()
    {
        Add("a", started: 1);
        Add("b", started: 2);
    }

    [Theory]
    [InlineData(1000, 1020, 1005)]
    [InlineData(1000, 1020, 2000)]
    [InlineData(1000, 1200, 1100)]
    public async Task Silo_WithASuccessorOfAnotherName_IsReplacedAndKeepsItsRow(int alive, int voted, int started)
    {
        Add("killed", started: 0, alive, voted);
        Add("successor", started);

        var killed = Assert.Single(await DeadAsync());

        Assert.Equal(("killed", true, At(voted)), (killed.Name, killed.IsReplaced, killed.DeclaredDeadAt?.UtcDateTime));
    }

    [Theory]
    [InlineData(1000, 1020)]
    [InlineData(0, 40)]
    [InlineData(300, 320)]
    public async Task Silo_WhosePeersStartedJustAfterIt_IsNotReplaced(int alive, int voted)
    {
        Add("killed", started: 0, alive, voted);

        Assert.False(Assert.Single(await DeadAsync()).IsReplaced);
    }

    /// <summary>A rollout starts the successor first. A silo that has joined long before is no successor.</summary>
    [Theory]
    [InlineData(970, true)]
    [InlineData(710, true)]
    [InlineData(690, false)]
    public async Task Silo_ThatIsKilledAfterAnotherHasJoined_IsReplacedIfThatWasRecent(int started, bool isReplaced)
    {
        Add("killed", started: 0, alive: 1000, voted: 1020);
        Add("successor", started);

        Assert.Equal(isReplaced, Assert.Single(await DeadAsync()).IsReplaced);
    }

    [Theory]
    [InlineData(1100, 1000)]
    [InlineData(950, 1000)]
    [InlineData(950, 1030)]
    public async Task TwoSilos_WithOneSuccessor_LeaveOneToReplace(int started, int secondAlive)
    {
        Add("first", started: 0, alive: 1000, voted: 1020);
        Add("second", started: 0, secondAlive, voted: secondAlive + 20);
        Add("successor", started);

        Assert.Single(await DeadAsync(), static member => member.IsReplaced == false);
    }

    [Fact]
    public async Task Silo_IsNotReplacedByTheSuccessorOfOneThatShutDown()
    {
        Add("killed", started: 0, alive: 1000, voted: 1020);
        Add("stopped", started: 0, alive: 2000, voted: 2001, hasShutDown: true);
        Add("successor", started: 2010);

        Assert.False(Assert.Single(await DeadAsync()).IsReplaced);
    }

    [Fact]
    public async Task Silo_WhoseSuccessorIsStillJoining_IsNotReplaced()
    {
        Add("killed", started: 0, alive: 1000, voted: 1020);
        Add("successor", started: 1100);
        _rows[^1].Status = SiloStatus.Joining;

        Assert.False(Assert.Single(await DeadAsync()).IsReplaced);
    }

    [Fact]
    public async Task Silo_ThatWasReplaced_StaysSoWhenAnotherLeaves()
    {
        Add("killed", started: 0, alive: 1000, voted: 1020);
        Add("successor", started: 1100);
        Add("surplus", started: 0, alive: 2000, voted: 2001, hasShutDown: true);

        Assert.True(Assert.Single(await DeadAsync()).IsReplaced);
    }

    private static DateTime At(int seconds) => DateTime.UnixEpoch.AddSeconds(seconds);

    private void Add(string name, int started, int alive = 5000, int? voted = null, bool hasShutDown = false)
    {
        var address = SiloAddress.FromParsableString($"127.0.0.1:{_rows.Count + 1}@1");
        _rows.Add(new()
        {
            SiloAddress = address,
            SiloName = name,
            Status = voted is null ? SiloStatus.Active : SiloStatus.Dead,
            StartTime = At(started),
            IAmAliveTime = At(alive),
            SuspectTimes = voted is { } at ? [new(hasShutDown ? address : _rows[0].SiloAddress, At(at))] : null,
        });
    }

    private async Task<IEnumerable<LockMember>> DeadAsync()
    {
        var (management, silo) = (Substitute.For<IManagementGrain>(), Substitute.For<ILockMonitorGrain>());
        management.GetDetailedHosts().Returns([.. _rows]);
        silo.ReturnsForAll(static _ => ValueTask.FromException<byte[]?>(new TimeoutException()));
        var grains = Substitute.For<IGrainFactory>();
        grains.GetGrain<IManagementGrain>(Arg.Any<long>()).Returns(management);
        grains.GetGrain<ILockMonitorGrain>(Arg.Any<string>()).Returns(silo);
        var cluster = await new OrleansLockMonitor(grains, new SimClock()).ClusterAsync();
        return cluster.Members.Where(static member => member.Status == "Dead");
    }
}
