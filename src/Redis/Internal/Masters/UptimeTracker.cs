namespace LockActors.Redis;

/// <summary>Since when the Redis at an address runs, as far as this process can tell. Redis counts its uptime on its
/// host's wall clock, which may step; what was seen of it is timed on the monotonic clock here, and bounds that.
/// </summary>
/// <remarks>Moments are those of the monotonic clock. The caller takes care that calls come one by one.</remarks>
internal sealed class UptimeTracker
{
    /// <summary>Redis takes the difference of two moments in whole seconds.</summary>
    private static readonly TimeSpan Rounding = TimeSpan.FromSeconds(1);

    private string _id = "";
    private TimeSpan _start;
    private TimeSpan _firstSeen;
    private TimeSpan _lastSeen;

    /// <summary>Whether this is the run that was told of last. One that does not tell its id may be another.</summary>
    public bool IsKnown(string id) => id.Length > 0 && id == _id;

    /// <summary>The run that was told of was still there.</summary>
    public void See(TimeSpan now) => _lastSeen = now;

    /// <summary>Notes what Redis says of itself. Answers when it started, at the latest.</summary>
    /// <param name="id">Its <c>run_id</c>, another one after each start; empty if it tells none.</param>
    /// <param name="uptime">Its <c>uptime_in_seconds</c>.</param>
    /// <param name="now">When its answer came.</param>
    public TimeSpan Tell(string id, TimeSpan uptime, TimeSpan now)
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

    /// <summary>The same without noting it.</summary>
    /// <inheritdoc cref="Tell"/>
    public TimeSpan StartOf(string id, TimeSpan uptime, TimeSpan now)
    {
        // The uptime can only make it younger than what was seen, and not younger than that either.
        var told = now - uptime + Rounding;
        return IsKnown(id) ? Earlier(Later(told, _start), _firstSeen)
            : Earlier(_id.Length > 0 ? Later(told, _lastSeen) : told, now);
    }

    private static TimeSpan Earlier(TimeSpan a, TimeSpan b) => a < b ? a : b;

    private static TimeSpan Later(TimeSpan a, TimeSpan b) => a > b ? a : b;
}
