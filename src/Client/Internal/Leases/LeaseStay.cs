namespace LockActors.Client;

/// <summary>How many more turns a lease may stay in its client, and until when. Pure policy.</summary>
/// <remarks>While other clients may wait, that is a few turns of callers who wait here. A lease that may be kept goes
/// on until it is recalled, and then to the callers who waited here at that moment, for they were first.</remarks>
internal struct LeaseStay
{
    private readonly int _mostHandoffs;
    private readonly TimeSpan _handoffTime;
    private int _lastTurn;

    public LeaseStay(ClientRuntime runtime, LockGrant grant, AcquireOptions options, TimeSpan now)
    {
        _mostHandoffs = runtime.MaxHandoffs;
        _handoffTime = runtime.HandoffTime(grant.Ttl);
        MayKeep = grant.MayKeep && options.KeepIdle > TimeSpan.Zero;
        _lastTurn = MayKeep ? grant.TokenBlock - 1 : Math.Min(grant.TokenBlock - 1, _mostHandoffs);
        Until = now + (MayKeep ? KeptLease.Longest : _handoffTime);
    }

    /// <summary>Whether the lease may stay here without a holder.</summary>
    public bool MayKeep { get; private set; }

    /// <summary>Until then turns may follow.</summary>
    public TimeSpan Until { get; private set; }

    /// <summary>Whether another turn may follow this one.</summary>
    public readonly bool MayGoOn(int turn, TimeSpan now) => turn < _lastTurn && now < Until;

    /// <summary>Another client wants the lease.</summary>
    /// <param name="turn">The turn that goes on.</param>
    /// <param name="waiting">How many wait here already.</param>
    /// <param name="now">The time.</param>
    public void Recall(int turn, int waiting, TimeSpan now)
    {
        MayKeep = false;
        _lastTurn = Math.Min(_lastTurn, turn + Math.Min(waiting, _mostHandoffs));
        Until = now + _handoffTime < Until ? now + _handoffTime : Until;
    }
}
