using LockActors.TestKit;

namespace LockActors.Client.Tests;

/// <summary>When an acquire is retried, when it times out, and how long its cancellation may take.</summary>
public sealed class AcquireDeadlineTests : HandleTestBase
{
    private static readonly TimeSpan Tick = TimeSpan.FromTicks(1);
    private static readonly AcquireOptions SevenSeconds = new() { Wait = TimeSpan.FromSeconds(7) };

    /// <summary>A caller that is given a cause does not depend on the cancellation.</summary>
    [Theory]
    [InlineData(null, 5)]
    [InlineData("no answer from Redis", 0.25)]
    public async Task Wait_EachTimeItsCancellationHangs_IsUnavailableAfterALimit(string? cause, double seconds)
    {
        Service.OnCancel = static () => new(new TaskCompletionSource<CancelOutcome>().Task);
        for (var request = 1; request <= 2; request++)
        {
            var answer = HoldNextAcquires();
            var acquire = Service.AcquireAsync(Some.Key, Some.LockRequest(request, wait: 7)).AsTask();
            Clock.Advance(7);
            Inline.Run(() => answer.SetResult(new(LockOutcome.Queued, Cause: cause)));

            await Clock.AssertEndsAfterAsync(seconds, () => acquire.IsCompleted);

            Assert.Equal(new(LockOutcome.Unavailable, Cause: cause), await acquire);
        }
    }

    [Fact]
    public void Attempt_EachTimeItFails_IsRepeatedWithABackoffFrom100MillisecondsToTwoSeconds()
    {
        Service.OnAcquire = static (_, _) => new(new AcquireReply(LockOutcome.Unavailable));
        _ = Service.AcquireAsync(Some.Key, Some.LockRequest(1, wait: 60)).AsTask().Observed();

        Clock.Advance(10);

        DeadlineAssert.BacksOff(
            [.. Service.Acquires.Select(static it => it.WaitedFor)], 100, 200, 400, 800, 1_600, 2_000, 2_000, 2_000);
    }

    [Fact]
    public void Poll_EachTimeItIsAnsweredInTheFirstHalfOfItsLongPoll_IsFollowedByAPause()
    {
        var (pause, half) = (TimeSpan.FromMilliseconds(70), TimeSpan.FromSeconds(3));
        var schedule = new AcquireSchedule(Some.LockRequest(1, wait: 60), 2 * half, new(pause, 9 * pause), Start);
        foreach (var sent in new[] { Start, Start + TimeSpan.FromSeconds(10) })
        {
            schedule.Next(sent);

            Assert.Equal(pause, schedule.PauseAfterQueued(sent + half - Tick));
            Assert.Equal(TimeSpan.Zero, schedule.PauseAfterQueued(sent + half));
        }
    }

    /// <summary>The jitter cannot change a backoff of two ticks, which is always cut to one.</summary>
    [Theory]
    [InlineData(0, null, 60)]
    [InlineData(0, 20.0, 20)]
    [InlineData(39, 20.0, 20)]
    [InlineData(41, 20.0, 19)]
    public void Failure_IsRetried_UntilTheEarlierOfTheLongPollAndTheRestOfTheWait(int waited, double? hold, int seconds)
    {
        var request = Some.LockRequest(1, wait: 60, hold) with { WaitedFor = TimeSpan.FromSeconds(waited) };
        var schedule = new AcquireSchedule(request, TimeSpan.FromSeconds(2), new(2 * Tick, 2 * Tick), Start);
        var end = Start + TimeSpan.FromSeconds(seconds);
        for (var round = 0; round < 2; round++)
        {
            schedule.Next(Start + TimeSpan.FromSeconds(round));

            Assert.Equal(Tick, schedule.PauseAfterFailure(end - (2 * Tick)));
            Assert.Null(schedule.PauseAfterFailure(end - Tick));
        }
    }

    [Theory]
    [InlineData(7, 7)]
    [InlineData(null, 30)]
    public async Task LocalWaiter_EachTime_TimesOutAfterItsWait(int? wait, int seconds)
    {
        HoldNextAcquires();
        _ = Client.AcquireAsync(Some.Key, new() { Wait = TimeSpan.FromHours(1) }).AsTask().Observed();
        var options = wait is { } given ? new AcquireOptions { Wait = TimeSpan.FromSeconds(given) } : null;
        for (var round = 0; round < 2; round++)
        {
            var waiting = Client.AcquireAsync(Some.Key, options).AsTask();

            await Clock.AssertEndsAfterAsync(seconds, () => waiting.IsCompleted);

            await Assert.ThrowsAsync<LockTimeoutException>(() => waiting);
        }

        Assert.Single(Service.Acquires);
    }

    /// <summary>The process is paused, so the waiter's timer has not fired when the caller ahead gives up.</summary>
    [Theory]
    [InlineData(-1, true)]
    [InlineData(0, false)]
    public async Task LocalWaiter_ThatIsAdmittedLate_SendsItsRequestOnlyBeforeItsTimeout(long ticks, bool isSent)
    {
        var answer = HoldNextAcquires();
        _ = Client.TryAcquireAsync(Some.Key, SevenSeconds).AsTask().Observed();
        var waiting = Client.TryAcquireAsync(Some.Key, SevenSeconds).AsTask();
        Service.OnAcquire = (request, _) => new(Service.Granted(request));

        Clock.Pause(SevenSeconds.Wait + TimeSpan.FromTicks(ticks));
        answer.SetResult(new(LockOutcome.TimedOut));

        await using var handle = await waiting.Soon();
        Assert.Equal(isSent, handle is not null);
        Assert.Equal(isSent ? [7_000, 1] : [7_000], Service.Acquires.Select(static it => it.Wait.TotalMilliseconds));
    }

    private TaskCompletionSource<AcquireReply> HoldNextAcquires()
    {
        var answer = new TaskCompletionSource<AcquireReply>();
        Service.OnAcquire = (_, _) => new(answer.Task);
        return answer;
    }
}
