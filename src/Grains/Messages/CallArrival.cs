using LockActors.Contracts;

namespace LockActors.Grains;

/// <summary>The arrival of an acquire at a silo, which tells how late the call is.</summary>
/// <param name="Now">The silo's wall clock in microseconds.</param>
/// <param name="FollowsPause">Whether the silo has just resumed from a pause. The call was then late for a reason that
/// has passed.</param>
internal readonly record struct CallArrival(long Now, bool FollowsPause)
{
    /// <summary>How long the offer of an upgrade can be taken, unless calls are slow. The caller of a later call may
    /// have given up its upgrade at a standby.</summary>
    private static readonly TimeSpan OfferLifetime = TimeSpan.FromSeconds(1);

    /// <summary>A longer delay has no further effect. Clocks can differ by more than a duration can hold.</summary>
    private static readonly TimeSpan LongestDelay = TimeSpan.FromSeconds(10);

    /// <summary>Whether a call may have taken too long to arrive. The time in a proxied call is when its server has
    /// read the request, which may have waited in a socket throughout a pause of this process.</summary>
    public bool IsOverdue(AcquireCall call) =>
        DelayOf(call) > LockRequest.OverdueAfter || (FollowsPause && call.ProxyAskedAt != 0);

    /// <summary>The round trip of a first call, which its caller has yet to measure. The way back is assumed to take as
    /// long as the way here, without the time that an earlier attempt has lost.</summary>
    public TimeSpan EstimateRoundTrip(AcquireCall call) =>
        DelayOf(call, call.ResentAfter) is var delay && delay > LockRequest.OverdueAfter && !FollowsPause
            ? 2 * delay
            : TimeSpan.Zero;

    /// <summary>Whether a call is in time to take its offer, which needs one round trip.</summary>
    public bool MayTakeOffer(AcquireCall call)
    {
        var roundTrip = FollowsPause ? 0 : Math.Min(call.RoundTrip.TotalMicroseconds, LongestDelay.TotalMicroseconds);
        return (double)Now - call.OfferedAt
            <= Math.Max(OfferLifetime.TotalMicroseconds, roundTrip + LockRequest.OverdueAfter.TotalMicroseconds);
    }

    /// <summary>How long a call has taken to arrive; zero if it does not say when it was sent. A call from the future
    /// counts too, because the caller's clock could hide a delay.</summary>
    private TimeSpan DelayOf(AcquireCall call, TimeSpan excluded = default) => call.FirstAskedAt == 0
        ? TimeSpan.Zero
        : TimeSpan.FromMicroseconds(Math.Min(
            Math.Abs((double)Now - call.FirstAskedAt - call.WaitedFor.TotalMicroseconds - excluded.TotalMicroseconds),
            LongestDelay.TotalMicroseconds));
}
