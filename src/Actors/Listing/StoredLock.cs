using LockActors.Engine;

namespace LockActors.Actors;

/// <summary>The state of one lock in a lease store.</summary>
/// <param name="State">Its leases.</param>
internal sealed record StoredLock(LockKey Key, StoredState State)
{
    /// <summary>For how much longer a third-party client holds the key; <see cref="TimeSpan.MaxValue"/> if the key does
    /// not expire, and null if no such client holds it.</summary>
    public TimeSpan? ThirdPartyLeft { get; init; }

    /// <summary>Whether the key is probably data of an application, which lists leave out.</summary>
    public bool IsProbablyData { get; init; }

    /// <summary>Whether the lock was released, and is reserved for the process that waited longest.</summary>
    public bool IsReserved { get; init; }

    /// <summary>How long each process in the wait queue has waited.</summary>
    public IReadOnlyList<TimeSpan> Waits { get; init; } = [];

    /// <summary>The lock as operators see it. It has neither lease ids nor the values of third-party clients.</summary>
    public LockSnapshot ToSnapshot(Moment now)
    {
        HolderSnapshot[] holders =
        [
            .. State.Leases.Select(lease => SnapshotFactory.Of(lease, now) with { Kept = lease.Lease.Tag.MayBeIdle }),
        ];
        return new LockSnapshot
        {
            Key = Key,
            State = this switch
            {
                _ when holders.Length > 0 => LockState.Held,
                { IsReserved: true } => LockState.Granting,
                { ThirdPartyLeft: not null } => LockState.HeldOutside,
                _ => LockState.Free,
            },
            Holder = holders.FirstOrDefault(),
            Holders = holders,
            HolderCount = holders.Length,
            IsHeldElsewhere = holders.Length > 0,
            HeldOutsideFor = IsReserved ? null : ThirdPartyLeft,
            WaiterCount = Waits.Count,
            WaitingProcesses = Waits.Count,
            LongestWait = Waits.Count > 0 ? Waits.Max() : null,
        };
    }
}
