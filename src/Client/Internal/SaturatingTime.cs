namespace LockActors.Client;

/// <summary>Adds durations without overflow, because callers may pass TimeSpan.MaxValue to mean "forever".</summary>
internal static class SaturatingTime
{
    /// <summary>Adds a duration to a non-negative monotonic time, saturating at
    /// <see cref="TimeSpan.MaxValue"/>.</summary>
    public static TimeSpan After(this TimeSpan moment, TimeSpan span) =>
        span < TimeSpan.MaxValue - moment ? moment + span : TimeSpan.MaxValue;
}
