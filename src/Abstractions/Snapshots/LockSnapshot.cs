namespace LockActors;

/// <summary>A snapshot of one lock's state, holders and waiters, for monitoring.</summary>
public sealed record LockSnapshot
{
    /// <summary>The lock key.</summary>
    public required LockKey Key { get; init; }

    /// <summary>The state of the lock.</summary>
    public required LockState State { get; init; }

    /// <summary>The holder, if the lock is held. If it has several holders, the one that has held it longest.</summary>
    public HolderSnapshot? Holder { get; init; }

    /// <summary>The number of holders.</summary>
    public int HolderCount { get => field > 0 || Holder is null ? field : 1; init; }

    /// <summary>All holders, longest-held first. In lists, only the first.</summary>
    public IReadOnlyList<HolderSnapshot> Holders { get => field ?? (Holder is null ? [] : [Holder]); init; }

    /// <summary>The remaining time for which a client outside this service holds the lock;
    /// <see cref="TimeSpan.MaxValue"/> if it never expires. Null if no such client is known, and in lists without
    /// <see cref="LockQuery.IncludeStore"/>.</summary>
    public TimeSpan? HeldOutsideFor { get; init; }

    /// <summary>Whether another process granted the lease, and this service knows it only from the lease store. Its
    /// TTL, its last renewal and the waiters inside that process are then unknown.</summary>
    public bool IsHeldElsewhere { get; init; }

    /// <summary>How many other processes wait in the lease store's wait queue. Each counts once in
    /// <see cref="WaiterCount"/>. It is 0 without <see cref="LockQuery.IncludeStore"/>, and on a Redlock quorum, which
    /// has no wait queue.</summary>
    public int WaitingProcesses { get; init; }

    /// <summary>How many callers wait inside their own silo or client, as those processes last reported.
    /// They count in <see cref="WaiterCount"/>, but are not among the <see cref="Waiters"/>.</summary>
    public int WaitingOnSilos { get; init; }

    /// <summary>The clients in which callers of <see cref="WaitingOnSilos"/> wait, the longest wait first. It omits
    /// callers behind 32 of their process's own <see cref="Waiters"/>. Empty in lists.</summary>
    public IReadOnlyList<BacklogSnapshot> Backlogs { get => field ?? []; init; } = [];

    /// <summary>The <see cref="Monitoring.LockMember.Address"/> of the process that hosts the lock; null if
    /// unknown.</summary>
    public string? Member { get; init; }

    /// <summary>The number of waiting requests, which may exceed the length of <see cref="Waiters"/>.</summary>
    public int WaiterCount { get; init; }

    /// <summary>The longest time that any current waiter has waited; null if there are no waiters, or the server does
    /// not report it.</summary>
    public TimeSpan? LongestWait { get; init; }

    /// <summary>The waiters in queue order. In lists, only the waiters that match the query's waiter filter.</summary>
    public IReadOnlyList<WaiterSnapshot> Waiters { get; init; } = [];
}
