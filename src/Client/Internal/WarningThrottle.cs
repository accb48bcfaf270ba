namespace LockActors.Client;

/// <summary>Admits one warning of a kind every 10 s, and counts those in between. A silo that leaves or a rebalancer
/// affects many locks at once.</summary>
internal sealed class WarningThrottle(TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private TimeSpan _quietUntil = TimeSpan.MinValue;
    private int _suppressed;

    /// <param name="suppressed">How many warnings were suppressed since the last one that was admitted.</param>
    public bool TryAdmit(out int suppressed)
    {
        lock (_gate)
        {
            var now = time.Monotonic();
            suppressed = _suppressed;
            if (now < _quietUntil)
            {
                _suppressed++;
                return false;
            }

            _quietUntil = now + Interval;
            _suppressed = 0;
            return true;
        }
    }
}
