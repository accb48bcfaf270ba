namespace LockActors.Redis;

/// <summary>The recent round-trip time of a quorum's master, which the default timeout of its votes follows.</summary>
/// <remarks>It does not decay with time, because a distant master would then miss the first vote after each idle
/// period.</remarks>
internal sealed class RoundTripEstimate
{
    /// <summary>A call may wait for the batch before it, and the third round trip allows for jitter.</summary>
    private const int RoundTripsPerCall = 3;

    /// <summary>Bounds the timeout after a master has been paused.</summary>
    private static readonly TimeSpan LongestSample = TimeSpan.FromMilliseconds(500);

    private long _ticks;
    private long _answeredAtTicks;

    /// <summary>Takes in the duration of a call. The estimate rises at once, and falls by an eighth with each call.
    /// </summary>
    public void Add(TimeSpan sentAt, TimeSpan answeredAt)
    {
        var sample = Math.Min((answeredAt - sentAt).Ticks, LongestSample.Ticks);
        Volatile.Write(ref _answeredAtTicks, answeredAt.Ticks);
        Volatile.Write(ref _ticks, Math.Max(sample, _ticks - (_ticks / 8)));
    }

    /// <summary>Drops the estimate if the master has answered nothing since a call that timed out was sent. Waiting
    /// longer for a silent master gains nothing, and its next reply raises the estimate again.</summary>
    public void OnTimeout(TimeSpan sentAt)
    {
        if (Volatile.Read(ref _answeredAtTicks) <= sentAt.Ticks)
        {
            Volatile.Write(ref _ticks, 0);
        }
    }

    /// <summary>Adds the round trips to the timeout of a vote. A longer timeout stays if it covers them.</summary>
    public TimeSpan Extend(TimeSpan timeout)
    {
        var vote = timeout < RedisLeaseOptions.DefaultNodeTimeout ? timeout : RedisLeaseOptions.DefaultNodeTimeout;
        var milliseconds = RoundTripsPerCall * Volatile.Read(ref _ticks) / TimeSpan.TicksPerMillisecond;
        var extended = vote + TimeSpan.FromMilliseconds(milliseconds);
        return extended > timeout ? extended : timeout;
    }
}
