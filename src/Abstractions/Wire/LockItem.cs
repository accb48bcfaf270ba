namespace LockActors.Wire;

/// <summary>One lock at one moment: the answer to <c>GET /v1/locks/{key}</c>, and an entry of a list.</summary>
public sealed record LockItem
{
    /// <summary>The lock.</summary>
    public required string Key { get; init; }

    /// <summary>What the lock is doing: <c>free</c>, <c>held</c>, <c>granting</c>, <c>heldOutside</c>,
    /// <c>heldOverlong</c> or <c>paused</c>.</summary>
    public required string State { get; init; }

    /// <summary>The holder, when held.</summary>
    public HolderItem? Holder { get; init; }

    /// <summary>How many hold the lock, when several do.</summary>
    public int? HolderCount { get; init; }

    /// <summary>All who hold the lock, when several do; the first one is <c>holder</c>. Left out otherwise, and of
    /// lists.</summary>
    public IReadOnlyList<HolderItem>? Holders { get; init; }

    /// <summary>For how much longer a client outside this service holds the lock; left out of lists without
    /// <c>includeStore</c>, when none does, and when it never ends by itself.</summary>
    public long? HeldOutsideForMs { get; init; }

    /// <summary>True if another process granted the lease, and this service knows it only from the lease store. Left
    /// out otherwise.</summary>
    public bool? HeldElsewhere { get; init; }

    /// <summary>How many other processes wait in the lease store's wait queue; each counts once in <c>waiterCount</c>.
    /// Left out without <c>includeStore</c>, and when none waits.</summary>
    public int? WaitingProcesses { get; init; }

    /// <summary>The process that keeps the lock, by its address in <c>GET /v1/cluster</c>; left out when that is not
    /// known.</summary>
    public string? Member { get; init; }

    /// <summary>How many requests wait; may be more than <c>waiters</c> shows.</summary>
    public int WaiterCount { get; init; }

    /// <summary>The longest that a waiting request has waited so far; left out when none waits.</summary>
    public long? LongestWaitMs { get; init; }

    /// <summary>The waiters in the order of their turn; left out of lists, but for the
    /// ones whom the query asks for.</summary>
    public IReadOnlyList<WaiterItem>? Waiters { get; init; }

    /// <summary>Writes a lock.</summary>
    /// <param name="snapshot">The lock.</param>
    public static LockItem Of(LockSnapshot snapshot)
    {
        ArgumentNullException.ThrowIfNull(snapshot);
        return new LockItem
        {
            Key = snapshot.Key.Value,
            State = WireNames.Of(snapshot.State),
            Holder = snapshot.Holder is { } holder ? HolderItem.Of(holder) : null,
            HolderCount = snapshot.HolderCount > 1 ? snapshot.HolderCount : null,
            Holders = snapshot.Holders.Count > 1 ? [.. snapshot.Holders.Select(HolderItem.Of)] : null,
            HeldOutsideForMs = snapshot.HeldOutsideFor is { } left && left < TimeSpan.MaxValue
                ? WireTime.Floor(left)
                : null,
            HeldElsewhere = snapshot.IsHeldElsewhere ? true : null,
            WaitingProcesses = snapshot.WaitingProcesses > 0 ? snapshot.WaitingProcesses : null,
            Member = snapshot.Member,
            WaiterCount = snapshot.WaiterCount,
            LongestWaitMs = snapshot.LongestWait is { } wait ? WireTime.Floor(wait) : null,
            Waiters = snapshot.Waiters.Count == 0 ? null : [.. snapshot.Waiters.Select(WaiterItem.Of)],
        };
    }

    /// <summary>Reads a lock.</summary>
    /// <exception cref="ArgumentException">The key is none.</exception>
    public LockSnapshot ToSnapshot() => new()
    {
        Key = LockKey.Parse(Key),
        State = WireNames.StateOf(State),
        Holder = Holder?.ToSnapshot(),
        HolderCount = HolderCount ?? 0,
        Holders = Holders is { Count: > 0 } several ? [.. several.Select(holder => holder.ToSnapshot())] : null!,
        HeldOutsideFor = HeldOutsideForMs is { } left ? WireTime.Read(left) : null,
        IsHeldElsewhere = HeldElsewhere ?? false,
        WaitingProcesses = WaitingProcesses ?? 0,
        Member = Member,
        WaiterCount = WaiterCount,
        LongestWait = LongestWaitMs is { } wait ? WireTime.Read(wait) : null,
        Waiters = [.. (Waiters ?? []).Select(waiter => waiter.ToSnapshot())],
    };
}
