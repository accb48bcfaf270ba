using System.Text.Json.Serialization;

namespace LockActors.Engine;

/// <summary>A lease as it was read from the lease store, or exported in a migration.</summary>
public sealed partial record RestoredLease
{
    /// <summary>The lease id.</summary>
    public required LeaseId Lease { get; init; }

    /// <summary>The first of the fencing tokens reserved for the lease.</summary>
    public required FencingToken Token { get; init; }

    /// <summary>The number of fencing tokens that are reserved for the lease. Default: 1.</summary>
    public int TokenBlock { get; init; } = 1;

    /// <summary>The holder's name, for display. Default: none.</summary>
    public HolderName Holder { get; init; }

    /// <summary>The holder's re-entrancy scope. Default: none.</summary>
    public ReentrancyScope ReentrancyScope { get; init; }

    /// <summary>The request that the lease was granted to.</summary>
    public RequestId Request { get; init; }

    /// <summary>Whether the lease has been re-entered. Default: false.</summary>
    public bool IsReentered { get; init; }

    /// <summary>The number of semaphore permits that the lease holds, or 0 if the store does not count them.</summary>
    internal int Permits { get; init; }

    /// <summary>Whether this shared lease may have ended before a failover in which the store lost that
    /// change.</summary>
    internal bool MayHaveEnded { get; init; }

    /// <summary>The record of the lease's holders or holds, or null if the store has none.</summary>
    internal StoredJournal? Journal { get; init; }

    /// <summary>The mode of the lease.</summary>
    internal LockMode Mode => Lease switch
    {
        { IsOfSemaphore: true } => LockMode.Semaphore,
        { IsOfGroup: true } => LockMode.Shared,
        _ => LockMode.Exclusive,
    };

    /// <summary>The lease's remaining time, counted from when the store was read.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.Never)]
    public required TimeSpan Left { get; init; }

    /// <summary>Whether this is the exclusive lease that a reader of the given shared lease has upgraded to.</summary>
    internal bool IsUpgradeOf(LeaseId shared) => shared.IsOfGroup && Lease.IsIn(shared);
}
