using LockActors.Actors;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

[Trait(TestLength.Name, TestLength.Medium)]
public sealed class TimeoutOptionTests
{
    /// <summary>One Redis has the <c>CommandTimeout</c>, and each master of a quorum the <c>NodeTimeout</c>. Their
    /// defaults are 1 s and 50 ms.</summary>
    [RedisTheory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Place_OnFrozenMasters_WaitsForItsWholeTimeout(int masters)
    {
        var timeout = TimeSpan.FromSeconds(2);
        await using var rig = await RedisRig.StartAsync(masters);
        var store = rig.Store(options => options with { CommandTimeout = timeout, NodeTimeout = timeout });
        await store.WarmAsync();
        await Task.WhenAll(rig.Servers.Select(static server => server.FreezeAsync()));
        var asked = TimeProvider.System.GetTimestamp();

        var reply = await store.PlaceAsync(Some.Key, LeaseWrites.Of(1) with { Ttl = TimeSpan.FromMinutes(10) }).Soon();

        Assert.InRange(TimeProvider.System.GetElapsedTime(asked), timeout * 0.9, TimeSpan.MaxValue);
        Assert.NotEqual(StoreOutcome.Done, reply.Outcome);
        await Task.WhenAll(rig.Servers.Select(static server => server.ThawAsync()));
    }

    [RedisFact]
    public async Task Place_WhenTheTimerOfAnApplicationsClockIsLate_GetsMoreTime()
    {
        var clock = new ShiftedClock();
        await using var rig = await RedisRig.StartAsync();
        var store = rig.Store(RedisRig.Hurried, time: clock);
        await store.WarmAsync();
        await rig.Server.FreezeAsync();
        var asked = clock.GetTimestamp();

        var reply = store.PlaceAsync(Some.Key, LeaseWrites.Of(1) with { Ttl = TimeSpan.FromMinutes(10) });
        clock.Shift = clock.TimestampFrequency * 5 / 2;
        await reply.Soon();

        // The timeout is 2 s, and the longest allowance 3 s.
        Assert.InRange(clock.GetElapsedTime(asked), TimeSpan.FromSeconds(4.9), TimeSpan.MaxValue);
        await rig.Server.ThawAsync();
    }

    private sealed class ShiftedClock : TimeProvider
    {
        public long Shift { get; set; }

        public override long GetTimestamp() => base.GetTimestamp() + Shift;
    }
}
