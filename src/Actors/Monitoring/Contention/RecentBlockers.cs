using LockActors.Monitoring;

namespace LockActors.Actors.Monitoring;

/// <summary>For how long each <see cref="HolderGroup"/> has blocked the requests for one key, in the last second or
/// two. A client reports its waiting afterwards, when those holders may have left.</summary>
internal struct RecentBlockers
{
    private HolderTotals? _current;
    private HolderTotals? _previous;
    private TimeSpan _currentSince;

    public void Add(ReadOnlySpan<char> group, TimeSpan blocked, TimeSpan now)
    {
        if (_current is null || now - _currentSince >= BacklogReport.Interval)
        {
            _previous = now - _currentSince < 2 * BacklogReport.Interval ? _current : null;
            _current = new();
            _currentSince = now;
        }

        _current.Add(group, blocked, default);
    }

    /// <summary>Divides waiting time among the groups. If no request was blocked, the time went on round trips.
    /// </summary>
    public readonly void Charge(HolderTotals holders, TimeSpan waited, TimeSpan now)
    {
        if (_current is null || now - _currentSince > BacklogReport.Lifetime)
        {
            return;
        }

        var recent = new HolderTotals();
        recent.Add(_current);
        recent.Add(_previous ?? new());
        foreach (var group in recent.Summarize())
        {
            holders.Add(group.Name, waited * group.WaitShare, default);
        }
    }
}
