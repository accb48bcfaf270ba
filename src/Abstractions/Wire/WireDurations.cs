namespace LockActors.Wire;

/// <summary>Converts durations to and from the whole milliseconds of the HTTP API.</summary>
internal static class WireDurations
{
    /// <summary>No limit of a service is longer: 24 hours.</summary>
    private const long LongestMs = 24 * 60 * 60 * 1000;

    /// <summary>Rounds down, to at least zero. Used for validity, where too little is safe and too much is
    /// not.</summary>
    public static long Floor(TimeSpan span) => span <= TimeSpan.Zero ? 0 : span.Ticks / TimeSpan.TicksPerMillisecond;

    /// <summary>Rounds up. Used for durations that a caller requests.</summary>
    public static long Ceiling(TimeSpan span)
    {
        var whole = span.Ticks / TimeSpan.TicksPerMillisecond;
        return span.Ticks % TimeSpan.TicksPerMillisecond > 0 ? whole + 1 : whole;
    }

    /// <summary>Reads a requested duration, clamped to a representable range. The service checks it against its
    /// limits.</summary>
    public static TimeSpan ReadAsked(long? milliseconds) =>
        TimeSpan.FromMilliseconds(Math.Clamp(milliseconds ?? 0, -LongestMs * 36_525, LongestMs * 36_525));

    /// <summary>Reads a duration from a server's response, clamped to a representable range.</summary>
    public static TimeSpan Read(long? milliseconds) =>
        TimeSpan.FromMilliseconds(Math.Clamp(milliseconds ?? 0, 0, LongestMs * 365));
}
