namespace LockActors;

/// <summary>Reads the two clocks of a <see cref="TimeProvider"/>: the monotonic clock for deadlines, and the wall clock
/// for fencing tokens and display.</summary>
public static class Clock
{
    /// <summary>Returns the monotonic time: the time elapsed since a fixed origin of this provider. It never jumps or
    /// goes back.</summary>
    /// <param name="time">The time provider.</param>
    public static TimeSpan Monotonic(this TimeProvider time)
    {
        ArgumentNullException.ThrowIfNull(time);
        return time.GetElapsedTime(0);
    }

    /// <summary>Returns the wall-clock time in microseconds since the Unix epoch.</summary>
    /// <param name="time">The time provider.</param>
    public static long UnixMicroseconds(this TimeProvider time)
    {
        ArgumentNullException.ThrowIfNull(time);
        return (time.GetUtcNow().UtcTicks - DateTime.UnixEpoch.Ticks) / TimeSpan.TicksPerMicrosecond;
    }
}
