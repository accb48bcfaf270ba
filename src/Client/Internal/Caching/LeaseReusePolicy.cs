namespace LockActors.Client;

/// <summary>Decides how often and until when a lease may be reused within its client. It is pure policy.</summary>
/// <remarks>While other clients may be waiting, the lease is handed off to a few local waiters only. A cacheable lease
/// is reused until it is recalled, and then serves the local waiters that were already queued, because they came
/// first.</remarks>
internal struct LeaseReusePolicy
{
    private readonly int _mostHandoffs;
    private readonly TimeSpan _handoffTime;
    private readonly TimeSpan _longestIdle;
    private int _lastTurn;

    public LeaseReusePolicy(ClientRuntime runtime, LockGrant grant, AcquireOptions options, TimeSpan now)
    {
        _mostHandoffs = runtime.MaxHandoffs;
        _handoffTime = runtime.HandoffTime;
        MayKeep = grant.MayKeep && options.KeepIdle > TimeSpan.Zero;
        _longestIdle = runtime.LongestIdle;
        var lastOfBlock = grant.TokenBlock - 1;
        _lastTurn = MayKeep ? lastOfBlock : Math.Min(lastOfBlock, _mostHandoffs);
        Until = now + (MayKeep ? CachedLease.Longest : _handoffTime);
    }

    /// <summary>Whether the lease may be cached without a holder until it is recalled.</summary>
    public bool MayKeep { get; private set; }

    /// <summary>No tenure may start after this time.</summary>
    public TimeSpan Until { get; private set; }

    /// <summary>Whether another tenure may follow this one.</summary>
    public readonly bool MayGoOn(int turn, TimeSpan now) => turn < _lastTurn && now < Until;

    /// <summary>Returns until when the lease may be idle; <c>now</c> if it may not. A lease that was renewed to a long
    /// TTL is not cached, because it would block other clients for that long if this process crashed.</summary>
    public readonly TimeSpan IdleUntil(TimeSpan keepIdle, TimeSpan validUntil, TimeSpan now) =>
        MayKeep && validUntil - now <= CachedLease.Ttl ? Shorter(now + Shorter(keepIdle, _longestIdle), Until) : now;

    /// <summary>Ends caching because another client wants the lease.</summary>
    /// <param name="waiting">The number of local waiters.</param>
    public void Recall(int turn, int waiting, TimeSpan now)
    {
        MayKeep = false;
        _lastTurn = Math.Min(_lastTurn, turn + Math.Min(waiting, _mostHandoffs));
        Until = Shorter(now + _handoffTime, Until);
    }

    private static TimeSpan Shorter(TimeSpan a, TimeSpan b) => a < b ? a : b;
}
