namespace LockActors.Client;

/// <summary>How many more turns a lease may stay in its client, and until when. Pure policy.</summary>
/// <remarks>While other clients may wait, that is a few turns of callers who wait here. A lease that may be kept goes
/// on until it is recalled, and then to the callers who waited here at that moment, for they were first.</remarks>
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

    /// <summary>Whether the lease may stay here without a holder until it is recalled.</summary>
    public bool MayKeep { get; private set; }

    /// <summary>Until then turns may follow.</summary>
    public TimeSpan Until { get; private set; }

    /// <summary>Whether another turn may follow this one.</summary>
    public readonly bool MayGoOn(int turn, TimeSpan now) => turn < _lastTurn && now < Until;

    /// <summary>Until when the lease may stay without a holder; not after now where it may not. One that is kept and
    /// was renewed for longer would keep others waiting for longer, if this process died.</summary>
    public readonly TimeSpan IdleUntil(TimeSpan keepIdle, TimeSpan validUntil, TimeSpan now) =>
        MayKeep && validUntil - now <= CachedLease.Ttl ? Shorter(now + Shorter(keepIdle, _longestIdle), Until) : now;

    /// <summary>Another client wants the lease.</summary>
    /// <param name="turn">The turn that goes on.</param>
    /// <param name="waiting">How many wait here already.</param>
    /// <param name="now">The time.</param>
    public void Recall(int turn, int waiting, TimeSpan now)
    {
        MayKeep = false;
        _lastTurn = Math.Min(_lastTurn, turn + Math.Min(waiting, _mostHandoffs));
        Until = Shorter(now + _handoffTime, Until);
    }

    private static TimeSpan Shorter(TimeSpan a, TimeSpan b) => a < b ? a : b;
}
