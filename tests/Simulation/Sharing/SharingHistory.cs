namespace LockActors.Simulation.Sharing;

/// <summary>The calls and the faults of one run.</summary>
internal sealed class SharingHistory
{
    private int _lastOrder;

    public List<Attempt> Attempts { get; } = [];

    public List<TimeSpan> Restarts { get; } = [];

    /// <summary>The leases that a snapshot brought back. The time of release is zero if none was stored.</summary>
    public List<(TimeSpan At, StoredLock.Entry Lease, TimeSpan Released)> Returned { get; } = [];

    /// <summary>Each process whose lease a revoke removed from the store.</summary>
    public List<(TimeSpan At, Node Process)> Revokes { get; } = [];

    /// <summary>Each process whose lease the store refused to restore in a grace period.</summary>
    public List<(TimeSpan At, Node Process)> RefusedRestores { get; } = [];

    public List<(TimeSpan From, TimeSpan Until, Node Process)> Outages { get; } = [];

    public Dictionary<Node, TimeSpan> Kills { get; } = [];

    public void NoteGrant(Attempt attempt) => attempt.GrantOrder = ++_lastOrder;

    public void NoteRelease(Attempt attempt) => attempt.ReleaseOrder = ++_lastOrder;

    public bool WasCutOff(Node process, TimeSpan from, TimeSpan until) =>
        Outages.Exists(outage => outage.Process == process && outage.From <= until && outage.Until >= from);

    public bool HasRestart(TimeSpan from, TimeSpan until) => Restarts.Exists(at => at >= from && at <= until);
}
