using static LockActors.Engine.TimeMath;

namespace LockActors.Grains;

/// <summary>An upper bound for the ends of this silo's leases with more than the default TTL. A write raises it at
/// once, and a periodic scan lowers it when such leases have ended early. Thread-safe.</summary>
internal sealed class LongLeaseBound(TimeSpan defaultTtl, TimeProvider time)
{
    /// <summary>The most by which the bound exceeds the last end, so that not every write needs a report.</summary>
    public static readonly TimeSpan Rounding = TimeSpan.FromSeconds(10);

    public static readonly TimeSpan ScanInterval = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private TimeSpan _until = LongAgo;
    private TimeSpan _highest = LongAgo;
    private long _version;
    private TimeSpan _nextScanAt = LongAgo;

    /// <summary>The last end among the leases that were written since a scan was last due.</summary>
    private TimeSpan _recentWritesUntil = LongAgo;

    /// <summary>The bound, and a number that rises with each of its changes.</summary>
    public (TimeSpan Until, long Version) Current
    {
        get
        {
            lock (_gate)
            {
                return (_until, _version);
            }
        }
    }

    /// <summary>The highest bound so far, which another silo may still have.</summary>
    public TimeSpan Highest
    {
        get
        {
            lock (_gate)
            {
                return _highest;
            }
        }
    }

    /// <summary>Records that this silo writes a lease, or takes one over.</summary>
    /// <returns>Whether the bound has risen.</returns>
    public bool OnWriting(TimeSpan ttl)
    {
        if (ttl <= defaultTtl)
        {
            return false;
        }

        var end = Drift.GrantorDeadline(time.Monotonic(), ttl);
        lock (_gate)
        {
            _recentWritesUntil = Later(_recentWritesUntil, end);
            if (end <= _until)
            {
                return false;
            }

            _until = end + Earlier(Rounding, ttl - defaultTtl);
            _highest = Later(_highest, _until);
            _version++;
            return true;
        }
    }

    /// <summary>Lowers the bound to the leases that are left, if a scan is due.</summary>
    /// <param name="findLongestValidity">Scans the actors. It runs outside the lock, which their turns take.</param>
    /// <returns>Whether the bound has fallen.</returns>
    public bool TryLower(Func<TimeSpan> findLongestValidity)
    {
        if (!TryBeginScan(out var earlierWritesUntil))
        {
            return false;
        }

        var longestValidity = findLongestValidity();
        lock (_gate)
        {
            var now = time.Monotonic();
            _nextScanAt = now + ScanInterval;

            // The scan may have passed an actor just before its write.
            var end = Later(now + longestValidity, Later(earlierWritesUntil, _recentWritesUntil));
            if (end + Rounding >= _until)
            {
                return false;
            }

            _until = end;
            _version++;
            return true;
        }
    }

    private bool TryBeginScan(out TimeSpan earlierWritesUntil)
    {
        lock (_gate)
        {
            var now = time.Monotonic();
            earlierWritesUntil = _recentWritesUntil;
            if (now < _nextScanAt || _until <= now + defaultTtl)
            {
                return false;
            }

            var mayFall = earlierWritesUntil + Rounding < _until;
            _nextScanAt = mayFall ? Never : now + ScanInterval;
            _recentWritesUntil = LongAgo;
            return mayFall;
        }
    }
}
