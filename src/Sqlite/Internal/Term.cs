namespace LockActors.Sqlite;

/// <summary>A stretch of the machine's monotonic clock, which all its processes read alike.</summary>
/// <remarks>That clock begins anew at each boot. A term that seems to begin in the future is of an earlier boot, and
/// counts from this one. One of an earlier boot that seems to have begun ends later than it did in truth, since the
/// machine has then run for its whole length.</remarks>
/// <param name="From">When it began.</param>
/// <param name="For">Its length.</param>
internal readonly record struct Term(TimeSpan From, TimeSpan For)
{
    public TimeSpan Left(TimeSpan now) => (From > now ? TimeSpan.Zero : From) + For - now;
}
