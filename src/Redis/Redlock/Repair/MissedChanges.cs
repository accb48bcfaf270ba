namespace LockActors.Redis.Redlock;

/// <summary>The changes of one lock that a majority has made without one master.</summary>
internal sealed class MissedChanges(LockKey key)
{
    /// <summary>A master that has stopped answering has one of the earliest leases, so those are kept.</summary>
    private const int MaxSuperseded = 64;

    private readonly List<LeaseId> _superseded = [];

    /// <summary>Whether the master cannot have <see cref="Lease"/>, because its grant was never sent.</summary>
    private bool _isLeaseUnsent;

    /// <summary>When the latest round that wrote a lease began.</summary>
    private TimeSpan _writtenAt = TimeSpan.MinValue;

    /// <summary>The first removal that was missed. A master that has stopped answering has none of the later leases.
    /// </summary>
    private LeaseCommand? _removal;

    public LockKey Key => key;

    /// <summary>The lease that was granted or renewed last; none if it has ended.</summary>
    public LeaseId Lease { get; private set; }

    /// <summary>The leases that were removed, replaced, renamed or followed by another, and that the master may still
    /// have.</summary>
    public IReadOnlyList<LeaseId> Superseded => _superseded;

    /// <summary>When all of these leases have expired, on the monotonic clock.</summary>
    public TimeSpan Deadline { get; set; }

    /// <summary>How many repairs have failed although the master answered.</summary>
    public int FailedRepairs { get; set; }

    public bool IsEmpty => Lease.IsNone && _superseded.Count == 0;

    /// <summary>The command that has removed a lease from the majority, or null if it was not kept.</summary>
    public LeaseCommand? RemovalOf(LeaseId lease) => _removal?.Superseded == lease ? _removal : null;

    /// <param name="startedAt">When its round began. The master's calls can fail in any order.</param>
    public void Add(LeaseCommand missed, bool wasSent, TimeSpan startedAt)
    {
        if (!(_isLeaseUnsent && missed.Superseded == Lease))
        {
            AddSuperseded(missed.Superseded);
            _removal ??= missed.Verb.IsVote || missed.Superseded.IsNone ? null : missed;
        }

        if (missed.Verb.IsVote && missed.Lease != Lease)
        {
            // The earlier of the two leases may reach the master after its own removal.
            var isLatest = startedAt >= _writtenAt;
            var wasEarlierSent = isLatest ? !_isLeaseUnsent : wasSent;
            AddSuperseded(!wasEarlierSent ? default : isLatest ? Lease : missed.Lease);
        }

        if (startedAt < _writtenAt)
        {
            return;
        }

        if (missed.Verb.IsVote)
        {
            _writtenAt = startedAt;
            Lease = missed.Lease;
            _isLeaseUnsent = missed.Places && !wasSent;
        }
        else if (missed.Superseded == Lease)
        {
            Lease = default;
        }
    }

    /// <summary>Adds the changes that were missed while these were being repaired.</summary>
    public void Add(MissedChanges later)
    {
        later._superseded.ForEach(AddSuperseded);
        _removal ??= later._removal;
        if (!later.Lease.IsNone && later._writtenAt >= _writtenAt)
        {
            AddSuperseded(Lease == later.Lease ? default : Lease);
            (Lease, _writtenAt) = (later.Lease, later._writtenAt);
        }

        _isLeaseUnsent = false;
        Deadline = later.Deadline;
        FailedRepairs = 0;
    }

    private void AddSuperseded(LeaseId lease)
    {
        if (!lease.IsNone && _superseded.Count < MaxSuperseded && !_superseded.Contains(lease))
        {
            _superseded.Add(lease);
        }
    }
}
