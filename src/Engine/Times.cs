namespace LockActors.Engine;

/// <summary>Reckoning with moments of the monotonic clock.</summary>
internal static class Times
{
    public static TimeSpan Never => TimeSpan.MaxValue;

    public static TimeSpan LongAgo => TimeSpan.MinValue;

    public static TimeSpan Earlier(TimeSpan a, TimeSpan b) => a < b ? a : b;

    public static TimeSpan Later(TimeSpan a, TimeSpan b) => a > b ? a : b;

    /// <summary>The longest that a lease can have left.</summary>
    public static TimeSpan Longest(this LockLimits limits) => Drift.GrantorDeadline(TimeSpan.Zero, limits.MaxTtl);

    /// <summary>Whether a time left is longer than that. A key without an end is none of a clock's.</summary>
    public static bool IsOverlong(this LockLimits limits, TimeSpan left) => left > limits.Longest() && left < Never;
}
