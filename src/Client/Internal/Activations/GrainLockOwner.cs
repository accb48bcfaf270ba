namespace LockActors.Client;

/// <summary>A grain activation that acquires locks. They are released when it ends.</summary>
internal sealed class GrainLockOwner(HolderName name)
{
    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _ended = new();

    // Stores leases, not handles, so that a handle that the grain drops can still be garbage collected.
    private List<(HeldLease Lease, int Tenure)>? _holds = [];

    /// <summary>The id of the grain.</summary>
    public HolderName Name => name;

    public CancellationToken Ended => _ended.Token;

    /// <summary>Orleans' reason for ending the activation; null until then.</summary>
    public string? EndedBecause { get; private set; }

    /// <summary>Registers a lock to be released when the activation ends, or releases it now if it has already
    /// ended.</summary>
    public void Own(LockHandle handle)
    {
        lock (_gate)
        {
            if (_holds is not null)
            {
                // Prune only when the list is full, so that a grain with many locks does not scan it every time.
                if (_holds.Count == _holds.Capacity)
                {
                    _holds.RemoveAll(static hold => !hold.Lease.IsHeldIn(hold.Tenure));
                    _holds.EnsureCapacity(2 * _holds.Count);
                }

                _holds.Add((handle.Lease, handle.Tenure));
                return;
            }
        }

        handle.Lease.EndWithActivation(handle.Tenure, this);
    }

    /// <summary>Releases the registered locks. Called when the activation ends.</summary>
    public void End(string reason)
    {
        EndedBecause = reason;
        List<(HeldLease Lease, int Tenure)>? holds;
        lock (_gate)
        {
            holds = _holds;
            _holds = null;
        }

        _ = _ended.CancelAsync();
        holds?.ForEach(hold => hold.Lease.EndWithActivation(hold.Tenure, this));
    }
}
