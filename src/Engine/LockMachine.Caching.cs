namespace LockActors.Engine;

/// <summary>Lease caching: leases that their client keeps between holders (<c>KeepIdle</c>).</summary>
public sealed partial class LockMachine
{
    /// <summary>The address at which other processes recall cached leases, or null if the store has no
    /// recalls.</summary>
    internal ushort? Address { get; init; }

    /// <summary>The client that caches the current lease, and the lease's id.</summary>
    internal (object? Keeper, LeaseId Lease) Kept => (_caching?.Keeper, _lease.Id);

    private bool IsLeaseCached => _caching?.IsCached == true;

    /// <summary>Reports that another process requests the lock.</summary>
    internal Decision WantedOutside(Moment now)
    {
        Begin(now);
        (_caching ??= new()).OnWantedOutside(Now);
        return Finish();
    }

    /// <summary>Decides, before a lease is written, whether its client may cache it. If so, the lease id carries the
    /// address for recalls.</summary>
    private void PlanCaching(Waiter granting)
    {
        granting.MayKeep = LeaseCacheState.IsAskedBy(granting.Request) && NextWaiter is null
            && (_caching ??= new()).Allows(granting, _limits, Now);
        if (granting is { MayKeep: true, MayBeStored: false } && Address is { } address)
        {
            granting.Lease = granting.Lease.With(CacheTag.Of(address));
        }
    }

    private void BeginCaching(Waiter winner)
    {
        if (winner.MayKeep && NextWaiter is null && !_caching!.Yields(Now))
        {
            _caching.Begin(winner.Request.Keeper ?? winner.Caller, Now, hasForeignClients: _isDurable);
        }
    }

    private void RecallLease() =>
        _decision.Add(new Answer { Caller = _caching!.Keeper, Kind = AnswerKind.Recalled, Lease = _lease.Id });
}
