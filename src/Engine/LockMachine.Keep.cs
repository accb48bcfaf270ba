namespace LockActors.Engine;

/// <summary>Leases that their client caches between holders (<c>KeepIdle</c>).</summary>
public sealed partial class LockMachine
{
    /// <summary>Where other processes recall such leases; null where there are none, or ids tell them
    /// nothing.</summary>
    internal ushort? Address { get; init; }

    /// <summary>Who keeps which lease.</summary>
    internal (object? Keeper, LeaseId Lease) Kept => (_recall?.Keeper, _lease.Id);

    private bool IsKeptUntilRecalled => _recall?.IsCached == true;

    /// <summary>Another process wants the lock.</summary>
    internal Decision WantedOutside(Moment now)
    {
        Begin(now);
        (_recall ??= new()).OnWantedOutside(Now);
        _staleLeases.RemoveAt = Now;
        return Finish();
    }

    /// <summary>Decides before a lease is written whether its client may cache it. If so, its id tells other processes
    /// where to recall it.</summary>
    private void PlanKeeping(Waiter placing)
    {
        placing.MayKeep = Recall.IsAskedBy(placing.Request) && NextWaiter is null
            && (_recall ??= new()).Allows(placing, _limits, Now);
        if (placing is { MayKeep: true, MayBePlaced: false } && Address is { } address)
        {
            placing.Lease = placing.Lease.With(CacheTag.Of(address));
        }
    }

    private void BeginKeeping(Waiter winner)
    {
        var request = winner.Request;
        _lease.MayLinger = request.Keeper is null && !(request.IsInProcess && request.Mode != LockMode.Exclusive);
        if (winner.MayKeep && NextWaiter is null && !_recall!.Yields(Now))
        {
            _recall.Begin(request.Keeper ?? winner.Caller, Now, hasForeignClients: _isDurable);
        }
    }

    private void RecallLease() =>
        _decision.Add(new Answer { Caller = _recall!.Keeper, Kind = AnswerKind.Recalled, Lease = _lease.Id });
}
