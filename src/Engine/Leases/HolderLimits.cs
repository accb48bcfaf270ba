namespace LockActors.Engine;

/// <summary>Tracks the semaphore limits that the holders have requested. Holders that do not allow mixed limits all
/// have the same limit, which cannot change until the last of them has left.</summary>
internal struct HolderLimits
{
    private int _holders;
    private int _mixing;

    /// <summary>The fixed limit, or else that of the latest holder. It is 0 for readers, and while it is unknown.
    /// </summary>
    public int Current { get; set; }

    /// <summary>Whether there are holders, and all of them allow mixed limits.</summary>
    public readonly bool AllMix => _mixing > 0 && _mixing == _holders;

    public readonly bool AnyMixes => _mixing > 0;

    /// <summary>The limit that a request must have unless it allows mixed limits, or 0 for any.</summary>
    public readonly int Fixed => AllMix ? 0 : Current;

    /// <summary>Whether a request may hold permits beside these holders.</summary>
    public readonly bool Accept(LockRequest request) =>
        request.AllowMixedLimits || Fixed == 0 || Fixed == request.Limit;

    /// <summary>Updates <see cref="Current"/> for a request that is about to be added as a holder.</summary>
    public void OnAdmitting(LockRequest request) =>
        Current = request.MixesLimits && _mixing < _holders ? Current : request.Limit;

    public void OnAdded(Holder holder)
    {
        _holders++;
        _mixing += holder.MixesLimits ? 1 : 0;
    }

    public void OnRemoved(Holder holder)
    {
        // The lease may outlast its last holder, which must not leave a fixed limit behind if it had none.
        Current = _holders == 1 && holder.MixesLimits ? 0 : Current;
        _holders--;
        _mixing -= holder.MixesLimits ? 1 : 0;
    }
}
