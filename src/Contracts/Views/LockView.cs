namespace LockActors.Contracts;

/// <summary>The serializable form of <see cref="LockSnapshot"/>, for grain calls.</summary>
[GenerateSerializer, Immutable]
[Alias("LockActors.LockView")]
public sealed record LockView
{
    /// <summary>The lock key.</summary>
    [Id(0)]
    public required string Key { get; init; }

    /// <summary>The state of the lock.</summary>
    [Id(1)]
    public required LockState State { get; init; }

    /// <summary>The holder, when held.</summary>
    [Id(2)]
    public HolderView? Holder { get; init; }

    /// <summary>The number of waiting requests.</summary>
    [Id(3)]
    public int WaiterCount { get; init; }

    /// <summary>The waiters in queue order; empty in lists.</summary>
    [Id(4)]
    public WaiterView[] Waiters { get; init; } = [];

    /// <summary>The remaining time for which a client outside this service holds the lock.</summary>
    [Id(5)]
    public TimeSpan? HeldOutsideFor { get; init; }

    /// <summary>The silo that hosts the lock; null if unknown.</summary>
    [Id(6)]
    public string? Member { get; init; }

    /// <summary>The longest time that any current waiter has waited; null if there are no waiters, or if the silo does
    /// not report it.</summary>
    [Id(7)]
    public TimeSpan? LongestWait { get; init; }

    /// <summary>The number of holders; 0 if the silo does not report it.</summary>
    [Id(9)]
    public int HolderCount { get; init; }

    /// <summary>All holders, if there are several; empty otherwise, in lists, or if the silo does not report it.
    /// </summary>
    [Id(8)]
    public HolderView[] Holders { get; init; } = [];

    /// <summary>Whether the silo knows the lease only from the lease store; false if the silo does not report it.
    /// </summary>
    [Id(10)]
    public bool IsHeldElsewhere { get; init; }

    /// <summary>How many callers wait inside their own silo or client. They count in
    /// <see cref="WaiterCount"/>, but are not among the <see cref="Waiters"/>.</summary>
    [Id(11)]
    public int WaitingOnSilos { get; init; }

    /// <summary>See <see cref="LockSnapshot.Backlogs"/>; null if there are none.</summary>
    [Id(12)]
    internal BacklogView[]? Backlogs { get; init; }

    /// <summary>Converts a lock snapshot to its serializable form.</summary>
    /// <param name="snapshot">The snapshot.</param>
    public static LockView Of(LockSnapshot snapshot)
    {
        ArgumentNullException.ThrowIfNull(snapshot);
        return new LockView
        {
            Key = snapshot.Key.Value,
            State = snapshot.State,
            Holder = snapshot.Holder is null ? null : HolderView.Of(snapshot.Holder),
            WaiterCount = snapshot.WaiterCount,
            WaitingOnSilos = snapshot.WaitingOnSilos,
            Backlogs = snapshot.Backlogs.Count == 0 ? null : [.. snapshot.Backlogs.Select(BacklogView.Of)],
            Waiters = [.. snapshot.Waiters.Select(WaiterView.Of)],
            HeldOutsideFor = snapshot.HeldOutsideFor,
            IsHeldElsewhere = snapshot.IsHeldElsewhere,
            Member = snapshot.Member,
            LongestWait = snapshot.LongestWait,
            HolderCount = snapshot.HolderCount,
            Holders = snapshot.Holders.Count > 1 ? [.. snapshot.Holders.Select(HolderView.Of)] : [],
        };
    }

    /// <summary>Converts this serializable form back to a lock snapshot.</summary>
    public LockSnapshot ToSnapshot() => new()
    {
        Key = LockKey.Parse(Key),
        State = State,
        Holder = Holder?.ToSnapshot(),
        HolderCount = HolderCount,
        Holders = Holders is { Length: > 0 } several ? [.. several.Select(holder => holder.ToSnapshot())] : null!,
        WaiterCount = WaiterCount,
        WaitingOnSilos = WaitingOnSilos,
        Backlogs = Backlogs?.Select(static backlog => backlog.ToSnapshot()).ToArray() ?? [],
        Waiters = [.. Waiters.Select(waiter => waiter.ToSnapshot())],
        HeldOutsideFor = HeldOutsideFor,
        IsHeldElsewhere = IsHeldElsewhere,
        Member = Member,
        LongestWait = LongestWait,
    };
}
