namespace LockActors.Client;

/// <summary>Decides how often and until when a lease may be reused within its client. It is pure policy.</summary>
/// <remarks>While other clients may be waiting, the lease is handed off to a few local waiters only. A cacheable lease
/// is reused until it is recalled, and then serves the local waiters that were already queued, because they came
/// first.</remarks>
internal struct LeaseReusePolicy
{
    private readonly int _maxHandoffs;
    private readonly TimeSpan _handoffTime;
    private readonly TimeSpan _longestIdle;
    private int _lastTenure;

    public LeaseReusePolicy(SharedClientState runtime, LockGrant grant, AcquireOptions options, TimeSpan now)
    {
        _maxHandoffs = runtime.MaxHandoffs;
        _handoffTime = runtime.HandoffTime;
        MayCache = grant.MayKeep && options.KeepIdle > TimeSpan.Zero;
        _longestIdle = runtime.LongestIdle;
        var lastOfBlock = grant.TokenBlock - 1;
        _lastTenure = MayCache ? lastOfBlock : Math.Min(lastOfBlock, _maxHandoffs);
        Until = now + (MayCache ? CachedLease.Longest : _handoffTime);
    }

    /// <summary>Whether the lease may be cached without a holder until it is recalled.</summary>
    public bool MayCache { get; private set; }

    /// <summary>No tenure may start after this time.</summary>
    public TimeSpan Until { get; private set; }

    /// <summary>Whether another tenure may follow this one.</summary>
    public readonly bool MayReuse(int tenure, TimeSpan now) => tenure < _lastTenure && now < Until;

    /// <summary>Returns until when the lease may be idle; <c>now</c> if it may not. A lease that was renewed to a long
    /// TTL is not cached, because it would block other clients for that long if this process crashed.</summary>
    public readonly TimeSpan IdleUntil(TimeSpan keepIdle, TimeSpan validUntil, TimeSpan now) =>
        MayCache && validUntil - now <= CachedLease.Ttl ? Shorter(now + Shorter(keepIdle, _longestIdle), Until) : now;

    /// <summary>Ends caching because another client wants the lease.</summary>
    /// <param name="waiting">The number of local waiters.</param>
    public void Recall(int tenure, int waiting, TimeSpan now)
    {
        MayCache = false;
        _lastTenure = Math.Min(_lastTenure, tenure + Math.Min(waiting, _maxHandoffs));
        Until = Shorter(now + _handoffTime, Until);
    }

    private static TimeSpan Shorter(TimeSpan a, TimeSpan b) => a < b ? a : b;
}
