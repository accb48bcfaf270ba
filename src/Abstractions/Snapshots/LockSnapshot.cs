namespace LockActors;

/// <summary>One lock at one moment, as operators see it.</summary>
public sealed record LockSnapshot
{
    /// <summary>The lock.</summary>
    public required LockKey Key { get; init; }

    /// <summary>What the lock is doing.</summary>
    public required LockState State { get; init; }

    /// <summary>The holder, when held; of several who share the lock, the one that has held it longest.</summary>
    public HolderSnapshot? Holder { get; init; }

    /// <summary>How many hold the lock.</summary>
    public int HolderCount { get => field > 0 || Holder is null ? field : 1; init; }

    /// <summary>All who hold the lock, the one that has held it longest first; in lists only that one.</summary>
    public IReadOnlyList<HolderSnapshot> Holders { get => field ?? (Holder is null ? [] : [Holder]); init; }

    /// <summary>For how much longer a client outside this service holds the lock; null when none does, or that is not
    /// known, and in lists without <see cref="LockQuery.IncludeStore"/>. <see cref="TimeSpan.MaxValue"/> when it never
    /// ends by itself.</summary>
    public TimeSpan? HeldOutsideFor { get; init; }

    /// <summary>Whether another process granted the lease, and this service knows it only from the lease store. Its
    /// TTL, its last renewal and the waiters inside that process are then unknown.</summary>
    public bool IsHeldElsewhere { get; init; }

    /// <summary>How many other processes wait in the lease store's wait queue. Each counts once in
    /// <see cref="WaiterCount"/>. It is 0 without <see cref="LockQuery.IncludeStore"/>, and on a Redlock quorum, which
    /// has no wait queue.</summary>
    public int WaitingProcesses { get; init; }

    /// <summary>The process that keeps the lock, as <see cref="Monitoring.LockMember.Address"/> names it; null when
    /// that is not known.</summary>
    public string? Member { get; init; }

    /// <summary>How many requests wait; may be more than <see cref="Waiters"/> shows.</summary>
    public int WaiterCount { get; init; }

    /// <summary>The longest that a waiting request has waited so far; null when none waits, and when a server of an
    /// earlier release answered.</summary>
    public TimeSpan? LongestWait { get; init; }

    /// <summary>The waiters in the order of their turn; in lists only the ones whom the
    /// query asks for.</summary>
    public IReadOnlyList<WaiterSnapshot> Waiters { get; init; } = [];
}
