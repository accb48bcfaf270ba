using System.ComponentModel;

namespace LockActors.Wire;

/// <summary>A snapshot of one lock: the response to <c>GET /v1/locks/{key}</c>, and an entry of a list.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record LockItem
{
    /// <summary>The lock key.</summary>
    public required string Key { get; init; }

    /// <summary>The state of the lock: <c>free</c>, <c>held</c>, <c>granting</c>, <c>heldOutside</c>,
    /// <c>heldOverlong</c> or <c>paused</c>.</summary>
    public required string State { get; init; }

    /// <summary>The holder, when held.</summary>
    public HolderItem? Holder { get; init; }

    /// <summary>The number of holders, if there are several.</summary>
    public int? HolderCount { get; init; }

    /// <summary>All holders, if there are several; the first one is <c>holder</c>. Omitted otherwise, and in
    /// lists.</summary>
    public IReadOnlyList<HolderItem>? Holders { get; init; }

    /// <summary>The remaining time for which a client outside this service holds the lock. Omitted if there is no such
    /// client, if its key never expires, and in lists without <c>includeStore</c>.</summary>
    public long? HeldOutsideForMs { get; init; }

    /// <summary>True if another process granted the lease, and this service knows it only from the lease store. Omitted
    /// otherwise.</summary>
    public bool? HeldElsewhere { get; init; }

    /// <summary>How many other processes wait in the lease store's wait queue; each counts once in <c>waiterCount</c>.
    /// Omitted without <c>includeStore</c>, and when none waits.</summary>
    public int? WaitingProcesses { get; init; }

    /// <summary>How many callers wait inside their own silo or client. They count in <c>waiterCount</c>,
    /// but are not among the <c>waiters</c>. Omitted when none waits.</summary>
    public int? WaitingOnSilos { get; init; }

    /// <summary>The clients in which callers of <c>waitingOnSilos</c> wait. Omitted if none has reported any, and in
    /// lists.</summary>
    public IReadOnlyList<BacklogItem>? Backlogs { get; init; }

    /// <summary>The address of the process that hosts the lock, as in <c>GET /v1/cluster</c>; omitted if
    /// unknown.</summary>
    public string? Member { get; init; }

    /// <summary>The number of waiting requests, which may exceed the length of <c>waiters</c>.</summary>
    public int WaiterCount { get; init; }

    /// <summary>The longest time that any current waiter has waited; omitted if there are no waiters.</summary>
    public long? LongestWaitMs { get; init; }

    /// <summary>The waiters in queue order. In lists, only the waiters that match the query's waiter filter.</summary>
    public IReadOnlyList<WaiterItem>? Waiters { get; init; }

    /// <summary>Converts a lock snapshot to its HTTP representation.</summary>
    /// <param name="snapshot">The snapshot.</param>
    public static LockItem Of(LockSnapshot snapshot)
    {
        ArgumentNullException.ThrowIfNull(snapshot);
        return new LockItem
        {
            Key = snapshot.Key.Value,
            State = WireEnumNames.Of(snapshot.State),
            Holder = snapshot.Holder is { } holder ? HolderItem.Of(holder) : null,
            HolderCount = snapshot.HolderCount > 1 ? snapshot.HolderCount : null,
            Holders = snapshot.Holders.Count > 1 ? [.. snapshot.Holders.Select(HolderItem.Of)] : null,
            HeldOutsideForMs = snapshot.HeldOutsideFor is { } left && left < TimeSpan.MaxValue
                ? WireDurations.Floor(left)
                : null,
            HeldElsewhere = snapshot.IsHeldElsewhere ? true : null,
            WaitingProcesses = snapshot.WaitingProcesses > 0 ? snapshot.WaitingProcesses : null,
            WaitingOnSilos = snapshot.WaitingOnSilos > 0 ? snapshot.WaitingOnSilos : null,
            Backlogs = snapshot.Backlogs.Count == 0 ? null : [.. snapshot.Backlogs.Select(BacklogItem.Of)],
            Member = snapshot.Member,
            WaiterCount = snapshot.WaiterCount,
            LongestWaitMs = snapshot.LongestWait is { } wait ? WireDurations.Floor(wait) : null,
            Waiters = snapshot.Waiters.Count == 0 ? null : [.. snapshot.Waiters.Select(WaiterItem.Of)],
        };
    }

    /// <summary>Converts this HTTP representation to a lock snapshot.</summary>
    /// <exception cref="ArgumentException">The key is invalid.</exception>
    public LockSnapshot ToSnapshot() => new()
    {
        Key = LockKey.Parse(Key),
        State = WireEnumNames.StateOf(State),
        Holder = Holder?.ToSnapshot(),
        HolderCount = HolderCount ?? 0,
        Holders = Holders is { Count: > 0 } several ? [.. several.Select(holder => holder.ToSnapshot())] : null!,
        HeldOutsideFor = HeldOutsideForMs is { } left ? WireDurations.Read(left) : null,
        IsHeldElsewhere = HeldElsewhere ?? false,
        WaitingProcesses = WaitingProcesses ?? 0,
        WaitingOnSilos = WaitingOnSilos ?? 0,
        Backlogs = Backlogs?.Select(static backlog => backlog.ToSnapshot()).ToArray() ?? [],
        Member = Member,
        WaiterCount = WaiterCount,
        LongestWait = LongestWaitMs is { } wait ? WireDurations.Read(wait) : null,
        Waiters = [.. (Waiters ?? []).Select(waiter => waiter.ToSnapshot())],
    };
}
