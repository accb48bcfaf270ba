namespace LockActors.Client;

/// <summary>The moment at which a lease is looked at next, on the one timer of its client.</summary>
internal struct LeaseTimer
{
    private TimeSpan _due;

    /// <summary>No moment.</summary>
    public static LeaseTimer None => new() { _due = TimeSpan.MaxValue };

    /// <summary>The moment has come. False when another one took its place.</summary>
    public bool TryReach(TimeSpan due)
    {
        if (_due != due)
        {
            return false;
        }

        _due = TimeSpan.MaxValue;
        return true;
    }

    /// <summary>Looks at the lease earlier, if it is earlier.</summary>
    public void MoveTo(TimeSpan due, HeldLease lease, DeadlineTimer<HeldLease> deadlines)
    {
        if (due < _due)
        {
            _due = due;
            deadlines.Set(lease, due);
        }
    }

    public void Stop(HeldLease lease, DeadlineTimer<HeldLease> deadlines)
    {
        if (_due != TimeSpan.MaxValue)
        {
            _due = TimeSpan.MaxValue;
            deadlines.Remove(lease);
        }
    }
}
