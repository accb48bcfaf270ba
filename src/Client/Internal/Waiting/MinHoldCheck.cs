namespace LockActors.Client;

/// <summary>Decides whether a grant lasts for its <see cref="AcquireOptions.MinHold"/> without a renewal. A holder that
/// joins a lease may get less time than it has asked for.</summary>
internal readonly record struct MinHoldCheck(TimeSpan MinHold, LockMode Mode)
{
    /// <summary>How long readers share one write of their lease. Renewing for that little would cost a store call for
    /// each of them.</summary>
    private static readonly TimeSpan JoinWindow = TimeSpan.FromMilliseconds(50);

    /// <summary>The shortfall that is accepted. The service waits for the drift before it expires a holder.</summary>
    private TimeSpan Tolerance => Mode == LockMode.Exclusive ? TimeSpan.Zero
        : Drift.Of(MinHold) < JoinWindow ? Drift.Of(MinHold)
        : JoinWindow;

    /// <summary>Checks the reply to an acquire. A re-entry gets the TTL of its scope's first hold. A reader's call may
    /// have waited in the queue, which must not count as its round trip.</summary>
    public bool IsMetByGrant(LockGrant grant, TimeSpan askedAt, TimeSpan now)
    {
        var mayHaveWaited = Mode != LockMode.Exclusive && now - askedAt > JoinWindow;
        return grant.Ttl >= MinHold && IsMetByValidity(grant, mayHaveWaited ? now - JoinWindow : askedAt, now);
    }

    /// <summary>Checks a validity, which looks shorter than its lease: a grain and a server each subtract the time of
    /// the call with its drift, and the server rounds down.</summary>
    public bool IsMetByValidity(LockGrant grant, TimeSpan askedAt, TimeSpan now)
    {
        var subtracted = (2.1 * (now - askedAt)) + TimeSpan.FromMilliseconds(1);
        return grant.CountedFrom + grant.ValidFor + subtracted + Tolerance >= askedAt + MinHold;
    }
}
