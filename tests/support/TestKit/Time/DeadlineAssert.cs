using Xunit;

namespace LockActors.TestKit;

/// <summary>Asserts when the timers of a <see cref="SimClock"/> take effect.</summary>
public static class DeadlineAssert
{
    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    /// <summary>Asserts that something has not ended a millisecond before a time has elapsed, and ends then.</summary>
    /// <remarks>It first waits for a timer within that time, which another thread may still have to set. A caller that
    /// has other such timers must wait for the right one itself.</remarks>
    public static async Task AssertEndsAfterAsync(this SimClock clock, double seconds, Func<bool> hasEnded)
    {
        var span = TimeSpan.FromMilliseconds(Math.Round(1000 * seconds));
        await Poll.UntilAsync(() => clock.IsTimerDueWithin(span), $"a timer within {seconds} s", Patience);

        clock.Advance(span - Moment);

        // The effect of a timer that has fired early may still be waiting for a thread.
        Assert.True(clock.IsTimerDueWithin(Moment), "No timer is due at the end.");
        Assert.False(hasEnded(), "It has ended early.");

        clock.Advance(Moment);

        await Poll.UntilAsync(hasEnded, $"the end after {seconds} s", Patience);
    }

    /// <summary>Asserts that each attempt follows the previous one after half to all of its backoff.</summary>
    /// <param name="attempts">When each attempt began.</param>
    /// <param name="backoffs">The first backoffs without their jitter, in milliseconds.</param>
    public static void BacksOff(IReadOnlyList<TimeSpan> attempts, params double[] backoffs)
    {
        Assert.InRange(attempts.Count, backoffs.Length + 1, int.MaxValue);
        foreach (var (at, backoff) in backoffs.Index())
        {
            Assert.InRange((attempts[at + 1] - attempts[at]).TotalMilliseconds, backoff / 2, backoff);
        }
    }
}
