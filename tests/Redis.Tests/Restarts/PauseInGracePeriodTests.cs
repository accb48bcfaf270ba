using LockActors.Engine;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>After a pause of the process, its overdue timers fire in any order.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class PauseInGracePeriodTests
{
    [RedisFact]
    public async Task Grant_ThatIsHeldBackDuringAPause_IsAskedForAgainAndDoesNotTimeOut()
    {
        await using var rig = await RedisRig.StartAsync();
        var (clock, grace) = (new SimClock(), TimeSpan.FromSeconds(3));
        var time = new LateDelayClock(clock);
        var store = (RedisLeaseStore)rig.Store(
            options => options with { YoungMasters = YoungMasters.Exclude, GracePeriod = grace }, time: time);
        await store.WarmAsync();
        await rig.Server.AskAsync("FLUSHALL");

        var placing = store.PlaceAsync("k", SharedLeaseWrites.Place(hasPermits: false)).AsTask();
        var endDelay = await time.Delay.Soon();
        clock.Advance(TimeSpan.FromMinutes(5));
        await rig.Server.AskAsync("PING");
        endDelay();

        Assert.Equal(StoreRefusalKind.FenceTooLow, (await placing.Soon()).Refusal.Kind);
    }

    /// <summary>Lets the test fire the first timer that is about as long as the grace period.</summary>
    private sealed class LateDelayClock(SimClock clock) : TimeProvider
    {
        private readonly TaskCompletionSource<Action> _delay = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task<Action> Delay => _delay.Task;

        public override long TimestampFrequency => clock.TimestampFrequency;

        public override long GetTimestamp() => clock.GetTimestamp();

        public override DateTimeOffset GetUtcNow() => clock.GetUtcNow();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var isLate = dueTime.TotalSeconds is > 1 and <= 3 && _delay.TrySetResult(() => callback(state));
            return clock.CreateTimer(callback, state, isLate ? Timeout.InfiniteTimeSpan : dueTime, period);
        }
    }
}
