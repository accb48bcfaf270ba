namespace LockActors.Monitoring;

/// <summary>The processes and the lease store that make up a lock service.</summary>
public sealed record LockCluster
{
    /// <summary>The processes that host locks.</summary>
    public required IReadOnlyList<LockMember> Members { get; init; }

    /// <summary>Where leases are stored: <c>none</c> (in memory), <c>file</c>, <c>redis</c>, <c>redlock</c> or
    /// <c>storage</c>. It is <c>unknown</c> if no silo answered.</summary>
    public string Store { get; init; } = "none";

    /// <summary>The Redis masters of the lease store, as seen by the responding process.</summary>
    public IReadOnlyList<StoreMaster> Masters { get; init; } = [];
}
