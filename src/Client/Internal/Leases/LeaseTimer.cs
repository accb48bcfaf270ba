namespace LockActors.Client;

/// <summary>A lease's next deadline on its client's shared timer.</summary>
internal struct LeaseTimer
{
    private TimeSpan _due;

    /// <summary>No deadline.</summary>
    public static LeaseTimer None => new() { _due = TimeSpan.MaxValue };

    /// <summary>Consumes a deadline that has been reached. Returns false if another deadline has replaced it.</summary>
    public bool TryReach(TimeSpan due)
    {
        if (_due != due)
        {
            return false;
        }

        _due = TimeSpan.MaxValue;
        return true;
    }

    /// <summary>Moves the deadline, but only to an earlier time.</summary>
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
