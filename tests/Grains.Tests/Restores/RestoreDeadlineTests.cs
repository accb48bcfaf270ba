using LockActors.Actors;
using LockActors.Actors.Monitoring;
using LockActors.Contracts;
using LockActors.TestKit;
using Microsoft.Extensions.Logging.Abstractions;
using static LockActors.Grains.Tests.FakeRestorePeers;

namespace LockActors.Grains.Tests;

/// <summary>The timers of a silo's restore coordinator, with a longest TTL that is not the default one.</summary>
public sealed class RestoreDeadlineTests : IDisposable
{
    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan MaxTtl = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Validity = TimeSpan.FromMilliseconds(10_102);
    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(2);

    private readonly SimClock _clock = new();
    private readonly FakeRestorePeers _peers = new();
    private readonly FakeDataLossDetector _detector = new();
    private readonly ActorTable _table;
    private RestoreCoordinator _coordinator = null!;

    public RestoreDeadlineTests() => _table = new(
        LockLimits.Default.WithMaxTtl(MaxTtl),
        new SharedLeaseStore(_clock),
        LockActor.Memory,
        _clock,
        new ProcessMonitor(_clock));

    public void Dispose()
    {
        _coordinator.Dispose();
        _table.Dispose();
    }

    [Fact]
    public async Task Death_OfEachSilo_IsNoticedByThePollOfTheNextSecond()
    {
        Start();
        foreach (var silo in new[] { First, Second })
        {
            _peers.Set(silo, SiloStatus.Dead);

            _clock.Advance(TimeSpan.FromSeconds(1) - Moment);
            Assert.True((await ReportAsync()).UnclaimedFor < Validity - TimeSpan.FromSeconds(0.5));
            _clock.Advance(Moment);
            Assert.Equal(Validity, (await ReportAsync()).UnclaimedFor);
        }
    }

    [Theory]
    [InlineData(4, 7)]
    [InlineData(7, 4)]
    public async Task Leases_OfTwoPredecessors_AreUnclaimedUntilThoseOfTheLaterHaveExpired(int crashed, int ended)
    {
        Start(earlier: new(TimeSpan.FromSeconds(crashed), TimeSpan.FromSeconds(ended)));

        _clock.Advance(Validity - TimeSpan.FromSeconds(4) - Moment);
        Assert.Equal(Moment, (await ReportAsync()).UnclaimedFor);
        _clock.Advance(Moment);
        Assert.Equal(TimeSpan.Zero, (await ReportAsync()).UnclaimedFor);
    }

    /// <summary>The time counts from when its callers have returned from the standbys, 2 s after the silence.</summary>
    [Fact]
    public async Task Silo_AfterEachSilence_ReportsOutdatedLeasesForTheDefaultTtl()
    {
        Start();
        for (var round = 0; round < 2; round++)
        {
            _table.OnSilenceEnded();

            _clock.Advance(TimeSpan.FromSeconds(2) + LockRequest.DefaultTtl - Moment);
            Assert.True((await ReportAsync()).MayHaveOutdatedLeases);
            _clock.Advance(Moment);
            Assert.False((await ReportAsync()).MayHaveOutdatedLeases);
        }
    }

    /// <summary>A restored lease that has no holder expires within a TTL, and a claim can double that.</summary>
    [Fact]
    public async Task Loss_EachTime_IsCheckedAfterATenthOfASecondAndStaysRecentForTwoTtls()
    {
        _peers.ReportOf = static silo => new(silo) { MayHaveOutdatedLeases = true };
        Start();
        var (timers, earlier) = (_clock.ArmedTimers, new FencingToken(1));
        for (var round = 0; round < 2; round++)
        {
            _detector.ReportLoss();
            await Poll.UntilAsync(() => _clock.ArmedTimers > timers, "the first check", PausingCluster.Patience);
            _clock.Advance(TimeSpan.FromMilliseconds(99));
            Assert.True(_coordinator.IsExtending);
            _clock.Advance(Moment);
            await Poll.UntilAsync(() => !_coordinator.IsExtending, "the second check", PausingCluster.Patience);

            _clock.Advance((2 * Validity) - Moment);
            Assert.True(_coordinator.PredatesRecentLoss(earlier));
            _clock.Advance(Moment);
            Assert.False(_coordinator.PredatesRecentLoss(earlier));
        }
    }

    [Fact]
    public async Task Stop_WithAnUnclaimedLease_OffersItEveryFiftyMillisecondsAndReportsAfterTwoSeconds()
    {
        var offers = 0;
        _peers.Remove(Second);
        _peers.OnClaim = leases =>
        {
            offers++;
            return Task.FromResult(new HandOverClaim[leases.Length]);
        };
        Start();
        var actor = _table.Get(Some.Key);
        await actor.AcquireAsync(Some.LockRequest(1, ttl: 10)).Soon();
        await _table.HandOverAsync(actor, default).Soon();

        var (stopping, start) = (StopAsync(), _clock.Now);
        for (var round = 1; round <= 2; round++)
        {
            _clock.Advance(TimeSpan.FromMilliseconds(49));
            Assert.Equal(round, offers);
            _clock.Advance(Moment);
            Assert.Equal(round + 1, offers);
        }

        await AssertEndsAfterAsync(stopping, start + LongestWait - _clock.Now);
        Assert.False(Assert.Single(_peers.Sent).Report.HasHandedOverAll);
    }

    [Fact]
    public async Task Stop_WhoseLastReportIsNotAnswered_EndsAfterTwoSeconds()
    {
        var never = new TaskCompletionSource().Task;
        Start(peers: Interposed.BeforeAny<IRestorePeers>(
            _peers, (method, _) => method == nameof(IRestorePeers.SendReportAsync) ? never : null));

        await AssertEndsAfterAsync(StopAsync(), LongestWait);
    }

    [Fact]
    public async Task Stop_WhoseStoreDoesNotRecordTheExtension_GoesOnAfterTwoSeconds()
    {
        var never = new TaskCompletionSource<bool>().Task;
        var store = Interposed.BeforeAny<IDetectsDataLoss>(
            _detector, (method, _) => method == nameof(_detector.ReachesAsync) ? new ValueTask<bool>(never) : null);
        Start(store, earlier: new(CrashedAgo: TimeSpan.Zero, EndedAgo: null));
        _detector.ReportLoss();
        await Poll.UntilAsync(() => _coordinator.Findings.Any(), "the extension", PausingCluster.Patience);

        await AssertEndsAfterAsync(StopAsync(), LongestWait);
    }

    private void Start(IDetectsDataLoss? store = null, IRestorePeers? peers = null, EarlierSilos earlier = default) =>
        _table.Coordinator = _coordinator =
            new(_table, store ?? _detector, peers ?? _peers, earlier, NullLogger.Instance, _clock);

    private async Task<LeaseReport> ReportAsync() => (await _coordinator.ReportIfRestoredAsync("run"))!;

    private Task StopAsync()
    {
        var stopping = Task.CompletedTask;
        Inline.Run(() => stopping = _coordinator.StopAsync(default));
        return stopping;
    }

    private Task AssertEndsAfterAsync(Task work, TimeSpan time)
    {
        _clock.Advance(time - Moment);
        Assert.False(work.IsCompleted);
        _clock.Advance(Moment);
        return work.Soon();
    }
}
