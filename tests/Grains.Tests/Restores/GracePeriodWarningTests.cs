using LockActors.TestKit;
using Microsoft.Extensions.Logging.Abstractions;
using static LockActors.Grains.Tests.FakeRestorePeers;

namespace LockActors.Grains.Tests;

/// <summary>The warning about a prolonged grace period names its latest end.</summary>
public sealed class GracePeriodWarningTests
{
    [Fact]
    public async Task Warning_WhenAnotherSiloKnowsOfALaterEnd_NamesThat()
    {
        var clock = new SimClock();
        var store = new FakeDataLossDetector();
        var horizon = new LeaseHorizon(LockLimits.Default.MaxTtl, clock);
        var peers = new FakeRestorePeers { ReportOf = static silo => new(silo) { UnclaimedFor = new(0, 5, 0) } };
        using var prolonger = new GracePeriodProlonger(store, horizon, peers, NullLogger.Instance, clock)
        {
            Predecessors = new([First, Second], TimeSpan.MinValue),
            MayHaveOutdatedLeases = static () => false,
            HasServedAsStandby = static () => false,
        };
        prolonger.Start();
        horizon.OnOwnerLost(clock.Now);

        store.ReportLoss();
        await AssertWarnsOfEndInAsync(Drift.GrantorDeadline(TimeSpan.Zero, LockRequest.DefaultTtl));
        clock.Advance(GracePeriodProlonger.Interval);

        await AssertWarnsOfEndInAsync(TimeSpan.FromMinutes(5));

        async Task AssertWarnsOfEndInAsync(TimeSpan left)
        {
            await Poll.UntilAsync(() => clock.ArmedTimers == 1, "the check", PausingCluster.Patience);
            var finding = Assert.Single(prolonger.Findings);
            Assert.Contains($"{clock.GetUtcNow() + left:u}", finding.Message, StringComparison.Ordinal);
        }
    }
}
