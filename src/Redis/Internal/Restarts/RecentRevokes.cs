namespace LockActors.Redis;

/// <summary>The revokes of this process whose leases could still be valid. A server that loses data may lose a revoke
/// too, so they are repeated.</summary>
internal sealed class RecentRevokes(TimeSpan maxTtl, TimeProvider time)
{
    private const int Capacity = 1024;

    private readonly Lock _gate = new();
    private readonly List<(LeaseCommand Command, TimeSpan Until)> _revokes = [];

    /// <summary>Remembers a revoke.</summary>
    /// <param name="left">The remaining time of the revoked lease.</param>
    public void Add(LeaseCommand command, TimeSpan left)
    {
        lock (_gate)
        {
            // Its holder may have renewed the lease between the read and the revoke.
            _revokes.Add((command, time.Monotonic() + left + maxTtl));
            if (_revokes.Count > Capacity)
            {
                _revokes.RemoveAt(0);
            }
        }
    }

    /// <summary>The revokes to repeat, oldest first.</summary>
    public LeaseCommand[] Current()
    {
        lock (_gate)
        {
            var now = time.Monotonic();
            _revokes.RemoveAll(revoke => revoke.Until < now);
            return [.. _revokes.Select(static revoke => revoke.Command)];
        }
    }
}
