using LockActors.Jobs;
using LockActors.TestKit;

namespace LockActors.Client.Tests.Jobs;

/// <summary>The timers of a job and its misfire threshold, just before and at their ends.</summary>
public sealed class JobTimerTests : JobTestBase
{
    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan Threshold = TimeSpan.FromSeconds(20);
    private static readonly LockedJobOptions Strict = new() { MisfireThreshold = Threshold };

    private readonly SimClock _jobClock = new();

    [Theory]
    [InlineData(4)]
    [InlineData(25)]
    public async Task Schedule_ForEachOccurrence_WakesAtItsDueTime(int seconds)
    {
        var interval = TimeSpan.FromSeconds(seconds);
        var timer = new ScheduleTimer(Every(interval), _jobClock.GetUtcNow(), _jobClock);
        for (var round = 0; round < 2; round++)
        {
            var due = await EndsAfterAsync(timer.WaitAsync(static _ => { }, default), interval);

            Assert.Equal(_jobClock.GetUtcNow(), due.Last);
        }
    }

    [Fact]
    public async Task Schedule_AfterEachForwardStepOfTheWallClock_NoticesItAfterTenSeconds()
    {
        var hour = TimeSpan.FromHours(1);
        var timer = new ScheduleTimer(Every(hour), _jobClock.GetUtcNow(), _jobClock);
        for (var round = 0; round < 2; round++)
        {
            var waiting = timer.WaitAsync(static _ => { }, default);
            _jobClock.StepWall(hour);

            Assert.Equal(1, (await EndsAfterAsync(waiting, TimeSpan.FromSeconds(10))).Count);
        }
    }

    /// <summary>The search doubles its range from one second, up to a little more than 36 hours.</summary>
    [Theory]
    [InlineData(131_071, true)]
    [InlineData(131_072, false)]
    public void Occurrence_BeforeTheStart_IsFoundForThirtySixHours(int secondsAgo, bool isFound)
    {
        var weekly = Every(TimeSpan.FromDays(7));
        var due = weekly.After(Night);

        Assert.Equal(isFound ? due : null, new ScheduleTimer(weekly, due.AddSeconds(secondsAgo), _jobClock).Previous());
    }

    [Theory]
    [InlineData(0, "succeeded")]
    [InlineData(1, "missed")]
    public async Task Occurrence_EachNight_RunsOnlyWithinTheMisfireThreshold(long ticks, string outcome)
    {
        await using var one = await StartAsync(options: Strict);

        foreach (var due in new[] { Night, Night.AddDays(1) })
        {
            Assert.Equal(outcome, await one.OutcomeAtAsync(due + Threshold + TimeSpan.FromTicks(ticks)));
        }
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(1, false)]
    public async Task Occurrence_BeforeTheStart_IsCaughtUpOnlyWithinTheMisfireThreshold(long ticks, bool isCaughtUp)
    {
        using var durable = NewDurableService();
        await using var one = await StartAsync(durable, now: (Night + Threshold).AddTicks(ticks), options: Strict);

        Assert.Equal("succeeded", await (isCaughtUp ? one.OutcomeAsync() : one.OutcomeAtAsync(Night.AddDays(1))));
        Assert.Equal(isCaughtUp ? Night : Night.AddDays(1), Assert.Single(one.Runs).DueAt);
    }

    [Theory]
    [InlineData(-1, true)]
    [InlineData(0, false)]
    public async Task Call_InAnOutage_IsRetriedOnlyIfItsPauseEndsBeforeTheMisfireThreshold(long ticks, bool isRetried)
    {
        var isDown = true;
        await using var one = await StartAsync(
            Interposed.Before(
                Service, (method, _) => isDown && method == nameof(Service.AcquireAsync) ? Unanswered() : null),
            options: Strict);
        await one.AtAsync(Night, timers: 2);

        await one.AtAsync((Night + Threshold).AddSeconds(-1).AddTicks(ticks), timers: isRetried ? 2 : 1);
        if (isRetried)
        {
            isDown = false;
            one.Wake(Night + Threshold);
        }

        Assert.Equal(isRetried ? "succeeded" : "missed", await one.OutcomeAsync());
    }

    /// <summary>The run of a job that is due every 24 s has a TTL of 12 s, and is polled three times in that.</summary>
    [Theory]
    [InlineData(0, 1)]
    [InlineData(1, 4)]
    [InlineData(2, 4)]
    public async Task Run_ThatBeganBeforeTheStart_IsPolledAfterASecondAndThenAtItsInterval(int polls, int pause)
    {
        var job = new JobDefinition(typeof(JobInstance.Job), "job", "job", Every(TimeSpan.FromSeconds(24)), new());
        var occurrence = new JobOccurrence(job, Night);
        var turn = await Second.AcquireAsync(occurrence.TurnKey);
        var following = new MissedOccurrenceObserver(occurrence, new(job, First), _jobClock).FollowAsync(default);
        for (var poll = 0; poll < polls; poll++)
        {
            _jobClock.AdvanceToNextTimer(within: TimeSpan.FromMinutes(1));
        }

        await turn.DisposeAsync();

        var outcome = await EndsAfterAsync(following, TimeSpan.FromSeconds(pause));
        Assert.Equal(polls == 0 ? null : JobOutcome.Interrupted, outcome);
    }

    [Fact]
    public async Task Probe_AfterEachCall_SharesItsResultForASecond()
    {
        var calls = 0;
        var probe = new LockServiceProbe(
            Interposed.Before(Service, (_, _) => throw new LockUnavailableException(default, $"call {++calls}")),
            _jobClock);
        var last = await probe.FindOutageAsync();

        for (var round = 0; round < 2; round++)
        {
            _jobClock.Advance(TimeSpan.FromSeconds(1) - Moment);
            Assert.Equal(last, await probe.FindOutageAsync());
            _jobClock.Advance(Moment);
            Assert.NotEqual(last, last = await probe.FindOutageAsync());
        }
    }

    private static IntervalSchedule Every(TimeSpan interval) => new(interval, TimeZoneInfo.Utc);

    private Task<T> EndsAfterAsync<T>(Task<T> work, TimeSpan time)
    {
        _jobClock.Advance(time - Moment);
        Assert.False(work.IsCompleted);
        _jobClock.Advance(Moment);
        return work.Soon();
    }
}
