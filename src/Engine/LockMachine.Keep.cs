namespace LockActors.Engine;

/// <summary>Leases that stay without a holder, in their client or in the store, because their lock is taken again.
/// </summary>
public sealed partial class LockMachine
{
    /// <summary>Where other processes recall such leases; null where there are none, or ids tell them
    /// nothing.</summary>
    internal ushort? Address { get; init; }

    /// <summary>Who keeps which lease.</summary>
    internal (object? Keeper, LeaseId Lease) Kept => (_recall?.Keeper, _lease.Id);

    private bool IsKeptUntilRecalled => _recall?.Keeping == Keeping.UntilRecalled;

    /// <summary>Another process wants the lock.</summary>
    internal Decision WantedOutside(Moment now)
    {
        Begin(now);
        (_recall ??= new()).OnWantedOutside(Now);
        _staleLeases.RemoveAt = Now;
        return Finish();
    }

    /// <summary>Decides before a lease is placed whether it may be kept: not if another process just held
    /// the lock. The id of every lease of a lock in frequent use tells tries that it will end soon.</summary>
    private void PlanKeeping(Waiter placing)
    {
        var request = placing.Request;
        placing.Keeping = Recall.IsAskedBy(request) && NextWaiter is null && (request.MayKeep || _pause.Outside is null)
            ? (_recall ??= new()).Allow(placing, _limits, Now)
            : Keeping.None;
        if (Address is { } address && request.Mode == LockMode.Exclusive && !placing.MayBePlaced
            && (placing.Keeping != Keeping.None || _staleLeases.Follows(Now)))
        {
            placing.Lease = placing.Lease.With(IdleTag.Of(address, placing.Keeping == Keeping.UntilRecalled));
        }
    }

    private void BeginKeeping(Waiter winner)
    {
        _lease.ClientKeeps = winner.Request.Keeper is not null || winner.Request.MayLinger;
        if (winner.Keeping != Keeping.None && NextWaiter is null && !_recall!.Yields(Now))
        {
            _recall.Begin(winner.Keeping, winner.Request.Keeper ?? winner.Caller, Now, hasForeignClients: _isDurable);
        }
    }

    private void RecallLease() =>
        _decision.Add(new Answer { Caller = _recall!.Keeper, Kind = AnswerKind.Recalled, Lease = _lease.Id });
}
