using LockActors.Actors;
using LockActors.Redis.Redlock;
using LockActors.TestKit;
using static LockActors.Redis.VoterStatus;

namespace LockActors.Redis.Tests;

/// <summary>The deadlines that a store sets when a real server has lost its data.</summary>
public sealed class RestartDeadlineTests : IAsyncLifetime
{
    private static readonly TimeSpan MaxTtl = TimeSpan.FromMinutes(17);
    private static readonly TimeSpan Tick = TimeSpan.FromTicks(1);
    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(1);

    private readonly SimClock _clock = new();
    private RedisRig _rig = null!;

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _rig?.DisposeAsync().AsTask() ?? Task.CompletedTask;

    [RedisFact]
    public async Task Server_AfterEachDataLoss_MayHaveEndedLeasesForTheLongestTtl()
    {
        var monitor = (await StartAsync()).Grace!.Monitor;
        for (var round = 0; round < 2; round++)
        {
            await LoseDataAsync(monitor);

            _clock.Pause(MaxTtl - Tick);
            Assert.True(monitor.MayHaveEndedLeases);
            _clock.Pause(Tick);
            Assert.False(monitor.MayHaveEndedLeases);
        }
    }

    [RedisFact]
    public async Task Place_InAGracePeriod_WaitsOnlyForItsLastThreeSeconds()
    {
        var store = await StartAsync();
        await LoseDataAsync(store.Grace!.Monitor);
        var longestDelay = TimeSpan.FromSeconds(3);
        _clock.Pause(store.Grace.Monitor.Periods.All[0].Left()!.Value - longestDelay - Tick);

        var early = await store.PlaceAsync(Some.Key, LeaseWrites.Of(1)).Soon();
        Assert.Contains("(GracePeriod)", early.Cause, StringComparison.Ordinal);

        _clock.Pause(Tick);
        var waiting = store.PlaceAsync(Some.Key, LeaseWrites.Of(2));
        _clock.Advance(longestDelay - Moment);
        Assert.False(waiting.IsCompleted);
        _clock.Advance(Moment);
        Assert.Equal(StoreOutcome.Refused, (await waiting.Soon()).Outcome);
    }

    /// <summary>An actor that is refused asks again at once, and would do so until the clock has moved.</summary>
    [RedisFact]
    public async Task Place_InTheLastFractionOfAMillisecond_WaitsForTheEndOfTheGracePeriod()
    {
        var store = await StartAsync();
        await LoseDataAsync(store.Grace!.Monitor);
        _clock.Pause(store.Grace.Monitor.Periods.All[0].Left()!.Value - (Moment / 2));

        var waiting = store.PlaceAsync(Some.Key, LeaseWrites.Of(1));

        Assert.Equal(1, store.Master.Changes.Count);
        _clock.Advance(Moment);
        Assert.Equal(StoreOutcome.Refused, (await waiting.Soon()).Outcome);
    }

    [RedisFact]
    public async Task Master_ThatHasJustStarted_VotesOnceItIsAsOldAsTheLongestTtl()
    {
        _rig = await RedisRig.StartAsync(3);
        var clock = new SkippingClock { IsStopped = true };
        var store = _rig.Store(static options => QuorumRig.Excluding(options) with { MaxTtl = MaxTtl }, time: clock);
        await store.UntilStatusAsync(Young, Young, Young);
        var guard = ((RedlockLeaseStore)store).Voters[0];
        var info = await guard.Master.Link.InfoAsync(await guard.Master.Link.ConnectAsync(), "server");

        Assert.InRange(guard.VotesIn, MaxTtl - info.Uptime, MaxTtl);
        clock.Skip(guard.VotesIn - Tick);
        Assert.Equal(Young, guard.Status);
        clock.Skip(Tick);
        Assert.Equal(Voter, guard.Status);
    }

    /// <summary>It may flush again, because two markers that are written in one millisecond can be equal.</summary>
    private Task LoseDataAsync(RestartMonitor monitor) => Poll.UntilAsync(
        async () =>
        {
            await _rig.FlushAsync();
            await monitor.ProbeAgainAsync(monitor.Periods.All[0]);
            return monitor.MayHaveEndedLeases;
        },
        "the data loss",
        LockRequests.Patience);

    private async Task<RedisLeaseStore> StartAsync()
    {
        _rig = await RedisRig.StartAsync();
        var store = (RedisLeaseStore)_rig.Store(
            static options => QuorumRig.Excluding(options) with { MaxTtl = MaxTtl, GracePeriod = MaxTtl / 2 },
            time: _clock);
        var monitor = store.Grace!.Monitor;
        await Poll.UntilAsync(
            async () =>
            {
                await monitor.ProbeAgainAsync(monitor.Periods.All[0]);
                return monitor.Periods.All[0].IsKnown;
            },
            "the server",
            LockRequests.Patience);
        return store;
    }
}
