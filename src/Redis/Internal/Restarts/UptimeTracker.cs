namespace LockActors.Redis;

/// <summary>Estimates when the Redis at an address started. Redis computes its uptime from its host's wall clock, which
/// may step, so this process bounds it with what it has observed on its own monotonic clock.</summary>
/// <remarks>All times are monotonic. This class is not thread-safe.</remarks>
internal sealed class UptimeTracker
{
    /// <summary>Redis reports its uptime in whole seconds.</summary>
    public static readonly TimeSpan Rounding = TimeSpan.FromSeconds(1);

    private string _id = "";
    private TimeSpan _start;
    private TimeSpan _firstSeen;
    private TimeSpan _lastSeen;

    /// <summary>Whether a run id is that of the last report. A server that reports no id may be a different
    /// one.</summary>
    public bool IsKnown(string id) => id.Length > 0 && id == _id;

    /// <summary>Records that the Redis process that last reported its uptime is still running.</summary>
    public void See(TimeSpan now) => _lastSeen = now;

    /// <summary>Records a report of Redis, and returns the latest time at which it can have started.</summary>
    /// <param name="id">Its <c>run_id</c>, which changes with each start; empty if it reports none.</param>
    /// <param name="uptime">Its <c>uptime_in_seconds</c>.</param>
    /// <param name="now">When the reply arrived.</param>
    public TimeSpan Record(string id, TimeSpan uptime, TimeSpan now)
    {
        _start = StartOf(id, uptime, now);
        if (!IsKnown(id))
        {
            _id = id;
            _firstSeen = now;
            _lastSeen = now;
        }

        return _start;
    }

    /// <summary>Computes the latest possible start time without recording the report.</summary>
    /// <inheritdoc cref="Record"/>
    public TimeSpan StartOf(string id, TimeSpan uptime, TimeSpan now)
    {
        // The reported uptime may move the start later, but not beyond the time when this run was first seen.
        var reported = now - uptime + Rounding;
        if (IsKnown(id))
        {
            return Earlier(Later(reported, _start), _firstSeen);
        }

        // A new run began after its predecessor was last seen.
        return Earlier(_id.Length > 0 ? Later(reported, _lastSeen) : reported, now);
    }

    private static TimeSpan Earlier(TimeSpan a, TimeSpan b) => a < b ? a : b;

    private static TimeSpan Later(TimeSpan a, TimeSpan b) => a > b ? a : b;
}
