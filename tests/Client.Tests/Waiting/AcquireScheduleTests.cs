using LockActors.TestKit;

namespace LockActors.Client.Tests;

/// <summary>How a wait is cut into attempts.</summary>
public sealed class AcquireScheduleTests
{
    private static readonly TimeSpan Start = TimeSpan.FromSeconds(100);

    [Fact]
    public void Next_OfALaterCall_SaysHowLongTheRequestHasWaited()
    {
        var request = Some.LockRequest(1, wait: 60);
        var wait = new AcquireSchedule(request, TimeSpan.FromSeconds(20), default, Start);

        var first = wait.Next(Start);
        var second = wait.Next(Start + TimeSpan.FromSeconds(20));
        var last = wait.Next(Start + TimeSpan.FromSeconds(61));

        Assert.Equal(new AcquireAttemptTiming(TimeSpan.Zero, TimeSpan.FromSeconds(20)), first);
        Assert.Equal(new AcquireAttemptTiming(TimeSpan.FromSeconds(20), TimeSpan.FromSeconds(20)), second);
        Assert.True(last.WaitedFor < request.Wait);
    }

    [Theory]
    [InlineData(7)]
    [InlineData(60)]
    public void Wait_HoweverManyCallsItTakes_EndsAtItsFirstDeadline(int seconds)
    {
        var wait = new AcquireSchedule(Some.LockRequest(1, wait: seconds), TimeSpan.FromSeconds(2), default, Start);
        var end = Start + TimeSpan.FromSeconds(seconds);
        for (var call = 0; call < 3; call++)
        {
            wait.Next(Start + TimeSpan.FromSeconds(2 * call));

            Assert.Equal((false, true), (wait.IsOver(end - TimeSpan.FromTicks(1)), wait.IsOver(end)));
        }
    }

    [Theory]
    [InlineData(60, 7, 7)]
    [InlineData(7, 60, 7)]
    public void LongPoll_HoweverManyCallsItTakes_EndsWithTheShorterOfHoldAndWait(int wait, int hold, int seconds)
    {
        var schedule = new AcquireSchedule(Some.LockRequest(1, wait, hold), TimeSpan.FromSeconds(2), default, Start);
        var end = Start + TimeSpan.FromSeconds(seconds);

        for (var call = 0; call < 3; call++)
        {
            schedule.Next(Start + TimeSpan.FromSeconds(2 * call));
            Assert.Equal((false, true), (schedule.IsHoldOver(end - TimeSpan.FromTicks(1)), schedule.IsHoldOver(end)));
        }
    }

    [Fact]
    public void Next_OfARequestThatHadWaitedBefore_GoesOnCounting()
    {
        var request = Some.LockRequest(1, wait: 60) with { WaitedFor = TimeSpan.FromSeconds(5) };
        var wait = new AcquireSchedule(request, TimeSpan.FromSeconds(20), default, Start);

        Assert.Equal(TimeSpan.FromSeconds(5), wait.Next(Start).WaitedFor);
        Assert.Equal(TimeSpan.FromSeconds(7), wait.Next(Start + TimeSpan.FromSeconds(2)).WaitedFor);
    }
}
