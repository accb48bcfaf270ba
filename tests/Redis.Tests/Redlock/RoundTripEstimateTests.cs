using LockActors.Redis.Redlock;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

public sealed class RoundTripEstimateTests
{
    private static readonly TimeSpan Vote = RedisLeaseOptions.DefaultNodeTimeout;
    private static readonly TimeSpan RoundTrip = TimeSpan.FromMilliseconds(200);

    private readonly RoundTripEstimate _estimate = new();

    [RedisFact]
    public async Task Call_ThatAFrozenMasterLetsTimeOut_ShortensLaterTimeouts()
    {
        await using var rig = await RedisRig.StartAsync(3);
        var store = (RedlockLeaseStore)rig.Store(static options => options with { NodeTimeout = Vote });
        var (master, load) = (store.Voters[0].Master, new RedisCommands(new()).Load(Some.Key));
        Assert.NotNull(await master.LoadAsync(load, LockRequests.Patience));
        await rig.Server.FreezeAsync();
        master.RoundTrip!.Add(master.Now - RoundTrip, master.Now);

        // The reply to a background probe may still arrive during the first call.
        await Poll.UntilAsync(
            async () => await master.LoadAsync(load, Vote) is null && master.WithRoundTrips(Vote) == Vote,
            "the usual timeout",
            LockRequests.Patience);

        await rig.Server.ThawAsync();
    }

    [Fact]
    public void Extend_AfterATimeoutDuringWhichTheMasterAnswered_KeepsTheRoundTrips()
    {
        _estimate.Add(sentAt: TimeSpan.Zero, answeredAt: RoundTrip);

        _estimate.OnTimeout(sentAt: RoundTrip / 2);

        Assert.Equal(Vote + (3 * RoundTrip), _estimate.Extend(Vote));
    }

    [Fact]
    public void Extend_WhenASilentMasterAnswersAgain_AddsItsRoundTripsAgain()
    {
        _estimate.Add(sentAt: TimeSpan.Zero, answeredAt: RoundTrip);
        _estimate.OnTimeout(sentAt: 2 * RoundTrip);
        Assert.Equal(Vote, _estimate.Extend(Vote));

        _estimate.Add(sentAt: 9 * RoundTrip, answeredAt: 10 * RoundTrip);

        Assert.Equal(Vote + (3 * RoundTrip), _estimate.Extend(Vote));
    }
}
