namespace LockActors.Engine;

/// <summary>Helpers for comparing monotonic times.</summary>
internal static class TimeMath
{
    public static TimeSpan Never => TimeSpan.MaxValue;

    public static TimeSpan LongAgo => TimeSpan.MinValue;

    public static TimeSpan Earlier(TimeSpan a, TimeSpan b) => a < b ? a : b;

    public static TimeSpan Later(TimeSpan a, TimeSpan b) => a > b ? a : b;

    /// <summary>The most time that a lease can have left: the longest TTL plus drift.</summary>
    public static TimeSpan Longest(this LockLimits limits) => Drift.GrantorDeadline(TimeSpan.Zero, limits.MaxTtl);

    public static bool Allows(this LockLimits limits, TimeSpan ttl) => limits.NearestTtl(ttl) == ttl;

    public static TimeSpan NearestTtl(this LockLimits limits, TimeSpan ttl) =>
        Later(limits.MinTtl, Earlier(ttl, limits.MaxTtl));

    /// <summary>Whether a remaining time is longer than any lease can last. A key without an expiry does not count,
    /// because no clock error causes that.</summary>
    public static bool IsOverlong(this LockLimits limits, TimeSpan left) => left > limits.Longest() && left < Never;
}
