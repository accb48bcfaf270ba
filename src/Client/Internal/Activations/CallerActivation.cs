namespace LockActors.Client;

/// <summary>A grain activation that acquires locks. They are released when it ends.</summary>
internal sealed class CallerActivation(HolderName name) : IDisposable
{
    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _ended = new();

    // Not the handles: one that the grain drops must still be found by the garbage collector.
    private List<(HeldLease Lease, int Turn)>? _holds = [];

    /// <summary>The id of the grain.</summary>
    public HolderName Name => name;

    public CancellationToken Ended => _ended.Token;

    /// <summary>Releases a lock when the activation ends, or at once if it has ended.</summary>
    public void Own(LockHandle handle)
    {
        lock (_gate)
        {
            if (_holds is not null)
            {
                // Only when the list is full, so that a grain with many locks does not search it each time.
                if (_holds.Count == _holds.Capacity)
                {
                    _holds.RemoveAll(static hold => !hold.Lease.IsHeldIn(hold.Turn));
                    _holds.EnsureCapacity(2 * _holds.Count);
                }

                _holds.Add((handle.Lease, handle.Turn));
                return;
            }
        }

        handle.Lease.EndWithActivation(handle.Turn, name);
    }

    /// <summary>The activation has ended.</summary>
    public void Dispose()
    {
        List<(HeldLease Lease, int Turn)>? holds;
        lock (_gate)
        {
            holds = _holds;
            _holds = null;
        }

        _ = _ended.CancelAsync();
        holds?.ForEach(hold => hold.Lease.EndWithActivation(hold.Turn, name));
    }
}
