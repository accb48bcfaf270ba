namespace LockActors.Sqlite;

/// <summary>An interval on the machine's monotonic clock, which all its processes share.</summary>
/// <remarks>That clock restarts with each boot, so the first process of a boot carries the intervals over. If a boot is
/// not recognized, an interval that seems to begin in the future counts from the start of this boot.</remarks>
/// <param name="From">When it began.</param>
/// <param name="For">Its length.</param>
internal readonly record struct MonotonicInterval(TimeSpan From, TimeSpan For)
{
    /// <summary>How far the wall clock of a later boot may be ahead. This covers a hardware clock that is read in the
    /// wrong time zone, and still lets a daily job find yesterday's lease expired.</summary>
    private static readonly TimeSpan WallClockTolerance = TimeSpan.FromHours(15);

    /// <summary>The wall-clock time, in microseconds since 1970, by which the interval has ended for any later boot. It
    /// is 0 if unknown: a process that does not know this field drops it when it writes the row.</summary>
    public long EndsBy { get; init; }

    public TimeSpan Left(TimeSpan now) => (From > now ? TimeSpan.Zero : From) + For - now;

    /// <summary>The interval as it is stored, with <see cref="EndsBy"/>.</summary>
    public MonotonicInterval Dated(TimeSpan now, long wall) =>
        EndsBy == 0 ? this with { EndsBy = wall + Microseconds(Left(now) + WallClockTolerance) } : this;

    /// <summary>The interval in a boot that sees it for the first time. It begins again, but only once: a further boot
    /// gives it what is left by the wall clock.</summary>
    public MonotonicInterval CarriedOver(TimeSpan now, long wall)
    {
        var left = EndsBy == 0 ? Microseconds(For) : Math.Min(Microseconds(For), EndsBy - wall);
        return new(now, TimeSpan.FromMicroseconds(Math.Max(left, 0))) { EndsBy = wall + left };
    }

    private static long Microseconds(TimeSpan span) => span.Ticks / TimeSpan.TicksPerMicrosecond;
}
