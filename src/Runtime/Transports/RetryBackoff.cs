namespace LockActors;

/// <summary>Exponential backoff with jitter: the delay before a retry doubles with each failure, and is shortened by up
/// to half at random, so that clients do not all retry at once.</summary>
internal readonly record struct RetryBackoff(TimeSpan Shortest, TimeSpan Longest)
{
    /// <summary>Returns the delay before a retry, or null if no time is left for one. The last delay is cut short, so
    /// that backing off does not make a caller give up early.</summary>
    /// <param name="retries">How many retries have already failed in succession.</param>
    /// <param name="left">The time until the caller gives up.</param>
    public TimeSpan? Pause(int retries, TimeSpan left)
    {
        var full = Math.Min(Math.ScaleB(Shortest.Ticks, retries), Math.Max(Longest.Ticks, Shortest.Ticks));
        var pause = new TimeSpan((long)(full * (1 + Random.Shared.NextDouble()) / 2));
        var last = left - Shortest;
        return pause < left ? pause : last > Shortest / 2 ? last : null;
    }
}
