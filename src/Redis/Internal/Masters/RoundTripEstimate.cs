namespace LockActors.Redis;

/// <summary>The recent round-trip time of a quorum's master, which the default timeout of its votes follows.</summary>
internal sealed class RoundTripEstimate
{
    /// <summary>A call may wait for the batch before it, and the third round trip allows for jitter.</summary>
    private const int RoundTripsPerCall = 3;

    /// <summary>Bounds the timeout after a master has been paused.</summary>
    private static readonly TimeSpan LongestSample = TimeSpan.FromMilliseconds(500);

    private long _ticks;

    /// <summary>Takes in the duration of a call. The estimate rises at once, and falls by an eighth with each call.
    /// </summary>
    public void Add(TimeSpan sample) =>
        Volatile.Write(ref _ticks, Math.Max(Math.Min(sample.Ticks, LongestSample.Ticks), _ticks - (_ticks / 8)));

    /// <summary>Adds the round trips to the timeout of a vote. A longer timeout stays if it covers them.</summary>
    public TimeSpan Extend(TimeSpan timeout)
    {
        var vote = timeout < RedisLeaseOptions.DefaultNodeTimeout ? timeout : RedisLeaseOptions.DefaultNodeTimeout;
        var milliseconds = RoundTripsPerCall * Volatile.Read(ref _ticks) / TimeSpan.TicksPerMillisecond;
        var extended = vote + TimeSpan.FromMilliseconds(milliseconds);
        return extended > timeout ? extended : timeout;
    }
}
