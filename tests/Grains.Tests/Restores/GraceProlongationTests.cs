using LockActors.Actors;
using LockActors.TestKit;
using static LockActors.Grains.Tests.FakeRestorePeers;

namespace LockActors.Grains.Tests;

/// <summary>How long nothing is granted after a data loss, and when other processes are told.</summary>
public sealed class GraceProlongationTests
{
    /// <summary>The default TTL with its allowance for clock drift, in seconds.</summary>
    private const double DefaultTtl = 30.302;

    private const double Moment = 0.001;

    private readonly SimClock _clock = new();
    private readonly FakeRestorePeers _peers = new();
    private LeaseHorizon _horizon;
    private DataLoss _loss = null!;
    private GraceProlongation _prolongation = null!;

    public GraceProlongationTests()
    {
        _horizon = new(LockLimits.Default.MaxTtl, _clock);
        _horizon.FindOwners(_peers);
    }

    public enum Obstacle
    {
        Silent,
        StillRestoring,
        Stopping,
    }

    [Fact]
    public void Loss_ThatEverySiloHasRestored_BlocksOnlyUntilTheirAnswersAndTellsNoOtherProcess()
    {
        LoseData();
        Assert.True(_loss.BlockedFor > TimeSpan.Zero);

        Assert.False(IsProlongedAfter(0));

        Assert.Null(_prolongation.Announced);
        _prolongation.Dispose();
        Assert.Equal(TimeSpan.Zero, _loss.BlockedFor);
    }

    [Theory]
    [InlineData(Obstacle.Silent, 2)]
    [InlineData(Obstacle.Silent, 3)]
    [InlineData(Obstacle.StillRestoring, 2)]
    [InlineData(Obstacle.Stopping, 3)]
    public void Loss_ThatASiloDoesNotRestore_IsAnnouncedInTimeAndLastsForTheDefaultTtl(Obstacle obstacle, int port)
    {
        var silo = AddressOf(port);
        _peers.Silent.UnionWith(obstacle == Obstacle.Silent ? [silo] : []);
        _peers.ReportOf = other => obstacle == Obstacle.StillRestoring && other.Equals(silo) ? null : new(other);
        _peers.Set(silo, obstacle == Obstacle.Stopping ? SiloStatus.ShuttingDown : SiloStatus.Active);
        LoseData();

        Assert.True(IsProlongedAfter(2 - Moment));
        Assert.Equal(TimeSpan.Zero, _loss.AnnouncedFor);
        Assert.True(IsProlongedAfter(Moment));
        Assert.Equal(DefaultTtl - 2, _loss.AnnouncedFor.TotalSeconds, precision: 3);
        Assert.Equal($"silo 127.0.0.1:{port} has not restored its leases", _prolongation.Announced?.Reason);
        AssertEndsAfter(DefaultTtl - 2);
    }

    [Fact]
    public void Loss_WhoseSilentSiloResumes_EndsWhenThatHasRestored()
    {
        _peers.Silent.Add(First);
        LoseData();
        Assert.True(IsProlongedAfter(10));

        _peers.Silent.Clear();

        Assert.False(IsProlongedAfter(0));
    }

    [Fact]
    public void Loss_WhoseSilentSiloIsDeclaredDead_AwaitsNoRestoreButLastsForTheDefaultTtl()
    {
        _peers.Silent.Add(First);
        LoseData();
        Assert.True(IsProlongedAfter(10));
        Assert.True(_prolongation.AwaitsRestores);

        _peers.Set(First, SiloStatus.Dead);

        Assert.True(IsProlongedAfter(0));
        Assert.False(_prolongation.AwaitsRestores);
        AssertEndsAfter(DefaultTtl - 10);
    }

    [Fact]
    public void Loss_AfterWhichASiloRestoresAndDies_IsNotProlongedForIt()
    {
        _peers.Silent.Add(Second);
        LoseData();
        Assert.True(IsProlongedAfter(1));

        _peers.Set(First, SiloStatus.Dead);
        _peers.Silent.Clear();

        Assert.False(IsProlongedAfter(0));
    }

    [Theory]
    [InlineData(SiloStatus.Dead)]
    [InlineData(null)]
    public void Loss_SoonAfterASiloHasDied_IsAnnouncedAtOnceAndLastsUntilItsLeasesHaveExpired(SiloStatus? status)
    {
        _peers.Set(First, SiloStatus.Dead);
        if (status is null)
        {
            _peers.Remove(First);
        }

        _horizon.FindOwners(_peers);
        _clock.Advance(20);

        LoseData();

        Assert.True(IsProlongedAfter(0));
        Assert.Equal(DefaultTtl - 20, _loss.AnnouncedFor.TotalSeconds, precision: 3);
        AssertEndsAfter(DefaultTtl - 20);
    }

    [Fact]
    public void Loss_AfterEachOfTwoDeaths_IsProlongedAgain()
    {
        foreach (var silo in new[] { First, Second })
        {
            _peers.Set(silo, SiloStatus.Dead);
            LoseData();
            AssertEndsAfter(DefaultTtl);
            LoseData();
            Assert.False(IsProlongedAfter(0));
        }
    }

    [Fact]
    public void Loss_AfterASiloHasLivedBetweenTwoReadsOfTheMembership_IsProlonged()
    {
        _peers.Set(AddressOf(4), SiloStatus.Dead);

        LoseData();

        AssertEndsAfter(DefaultTtl);
    }

    [Fact]
    public void Loss_BesideSilosThatCannotHaveLeases_IsNotProlonged()
    {
        _peers.Set(First, SiloStatus.Active, mayHostLocks: false);
        _peers.Set(Second, SiloStatus.Dead);
        _horizon = new(LockLimits.Default.MaxTtl, _clock);
        _horizon.FindOwners(_peers);

        // The manifest of a dead silo is gone.
        _peers.Set(First, SiloStatus.Dead);
        _peers.Set(AddressOf(4), SiloStatus.Joining);
        LoseData();

        Assert.False(IsProlongedAfter(0));
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public void Loss_AroundAShutdown_IsProlongedOnlyIfLeasesAreLeftUnclaimed(bool isBefore, bool hasHandedOverAll)
    {
        _peers.Set(First, SiloStatus.ShuttingDown);
        if (isBefore)
        {
            LoseData();
        }

        _horizon.Add(new(First) { HasHandedOverAll = hasHandedOverAll });
        _peers.Set(First, SiloStatus.Dead);
        if (!isBefore)
        {
            LoseData();
        }

        Assert.Equal(!hasHandedOverAll, IsProlongedAfter(0));
    }

    [Theory]
    [InlineData(SiloStatus.Active)]
    [InlineData(SiloStatus.Dead)]
    public void Loss_BesideLongLeases_LastsOnlyForThoseOfTheFailedSilo(SiloStatus status)
    {
        _horizon.Add(new(First) { LongLeasesFor = TimeSpan.FromSeconds(100) });
        _horizon.Add(new(Second) { LongLeasesFor = TimeSpan.FromMinutes(5) });
        _horizon.LongLeases.OnWriting(TimeSpan.FromMinutes(10));
        _peers.Silent.Add(First);
        _peers.Set(First, status);

        LoseData();

        AssertEndsAfter(100);
    }

    [Fact]
    public void Extension_ForASilentSilo_IsCertainOnceThatIsDeadOrThisOneStops()
    {
        _peers.Silent.Add(First);
        LoseData();
        Assert.True(IsProlongedAfter(5));
        Assert.Equal(TimeSpan.Zero, _loss.CertainFor);

        _loss.IsAbandoned = true;
        Assert.Equal(DefaultTtl - 5, _loss.CertainFor.TotalSeconds, precision: 3);
        _loss.IsAbandoned = false;
        _peers.Set(First, SiloStatus.Dead);
        Assert.True(IsProlongedAfter(0));
        Assert.Equal(DefaultTtl - 5, _loss.CertainFor.TotalSeconds, precision: 3);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Loss_ThatEverySiloHasRestored_LeavesOutdatedLeasesOnlyIfOneSharesKeys(bool sharesKeys)
    {
        _peers.ReportOf = silo => new(silo) { MayHaveOutdatedLeases = sharesKeys && silo.Equals(First) };
        LoseData();

        Assert.False(IsProlongedAfter(0));

        Assert.Equal(sharesKeys, _prolongation.MayHaveOutdatedLeases);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Loss_FollowsAStandby_OnlyIfASiloReportsOne(bool hasServed)
    {
        _peers.ReportOf = silo => new(silo) { HasServedAsStandby = hasServed && silo.Equals(First) };
        LoseData();

        Assert.False(IsProlongedAfter(0));

        Assert.Equal(hasServed, _prolongation.FollowsStandby);
    }

    [Fact]
    public void FirstContact_BesideAPredecessorThatHasCrashedUnnoticed_WaitsForItsLeases()
    {
        _peers.Silent.Add(First);

        LoseData(age: 4, predecessors: new([First, Second], TimeSpan.MinValue));

        Assert.True(IsProlongedAfter(10 - Moment));
        Assert.Null(_prolongation.Announced);
        Assert.True(IsProlongedAfter(Moment));
        Assert.NotNull(_prolongation.Announced);
        AssertEndsAfter(DefaultTtl - 14);
    }

    [Fact]
    public void Loss_AfterADeathThatOnlyAnotherSiloHasSeen_LastsAsLongAsThatOneSays()
    {
        _peers.ReportOf = static silo => new(silo) { UnclaimedFor = TimeSpan.FromSeconds(12) };

        LoseData();

        Assert.True(IsProlongedAfter(0));
        AssertEndsAfter(12);
    }

    [Fact]
    public void Loss_ThatIsNoticedLate_CountsFromTheStartOfTheGracePeriod()
    {
        _peers.Silent.Add(First);

        LoseData(age: 20);

        Assert.True(IsProlongedAfter(1 - Moment));
        Assert.Null(_prolongation.Announced);
        Assert.True(IsProlongedAfter(Moment));
        Assert.NotNull(_prolongation.Announced);
        AssertEndsAfter(DefaultTtl - 21);
    }

    [Fact]
    public void Loss_WithAMaxTtlBelowTheDefault_LastsForThat()
    {
        _horizon = new(TimeSpan.FromSeconds(10), _clock);
        _peers.Silent.Add(First);

        LoseData();

        AssertEndsAfter(10.102);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(12)]
    public void FirstContact_WithAnEmptyServer_WaitsOnlyForSilosThatCrashedBeforeThisOneStarted(int crashedFor)
    {
        _peers.Silent.Add(First);
        _horizon.OnOwnerLost(_clock.Now);

        LoseData(predecessors: new([Second], _clock.Now + TimeSpan.FromSeconds(crashedFor)));

        Assert.Equal(crashedFor > 0, IsProlongedAfter(Math.Max(0, crashedFor - Moment)));
        Assert.False(IsProlongedAfter(Moment));
    }

    [Fact]
    public void Loss_ThatAnotherHasSuperseded_Ends()
    {
        _peers.Silent.Add(First);
        LoseData();

        _loss.IsSuperseded = true;

        Assert.False(IsProlongedAfter(0));
    }

    /// <param name="predecessors">Given for a first contact.</param>
    private void LoseData(double age = 0, Predecessors? predecessors = null)
    {
        _loss = new()
        {
            ServerId = "run",
            Age = TimeSpan.FromSeconds(age),
            GracePeriod = TimeSpan.FromSeconds(3),
            IsFirstContact = predecessors is not null,
        };
        _prolongation = new(_loss, _horizon, _peers, predecessors ?? new([], TimeSpan.MinValue), _clock);
    }

    /// <summary>The first step asks the other silos, and the second reads their answers.</summary>
    private bool IsProlongedAfter(double seconds)
    {
        _clock.Advance(seconds);
        return _prolongation.Advance() && _prolongation.Advance();
    }

    private void AssertEndsAfter(double seconds)
    {
        Assert.True(IsProlongedAfter(seconds - Moment));
        Assert.False(IsProlongedAfter(2 * Moment));
    }
}
