namespace LockActors.Redis;

/// <summary>Decides whether a call whose timeout has passed gets more time. A timeout is meant to detect a master that
/// does not answer. In an overloaded process the reply is usually waiting for a thread, and failing the call would add
/// a cleanup and a retry to the load.</summary>
internal static class TimeoutAllowance
{
    /// <summary>The most that a call may exceed its timeout.</summary>
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(3);

    /// <summary>How often a call and its reply pass through the thread pool's queue.</summary>
    private const int Hops = 4;

    /// <param name="lag">How long the expired timer has waited for a thread.</param>
    /// <param name="isBacklogged">Whether the master has answered earlier calls within the last timeout.</param>
    /// <param name="overdue">How long ago the call's first deadline passed.</param>
    /// <returns>Zero if the call fails now.</returns>
    public static TimeSpan For(TimeSpan timeout, TimeSpan lag, bool isBacklogged, TimeSpan overdue)
    {
        if (overdue >= Longest || !(isBacklogged || 2 * Hops * lag > timeout))
        {
            return TimeSpan.Zero;
        }

        var more = timeout + (Hops * lag);
        return more < Longest - overdue ? more : Longest - overdue;
    }
}
