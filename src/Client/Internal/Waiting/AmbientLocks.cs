namespace LockActors.Client;

/// <summary>Tracks the locks that an async flow has acquired, for deadlock detection. Each node is one acquire, linked
/// to the earlier ones. A flow that waits for a lock keeps holding its earlier locks, which is how deadlocks
/// arise.</summary>
/// <remarks>Code sees the locks acquired by its own method and by its callers. An AsyncLocal value set in an async
/// method is not visible to its caller, so <c>Enter</c> must be called from non-async methods.</remarks>
internal sealed class AmbientLocks
{
    /// <summary>How many earlier nodes each acquire examines to prune released locks.</summary>
    private const int PruneDepth = 4;

    private static readonly AsyncLocal<AmbientLocks?> Newest = new();

    private AmbientLocks? _before;
    private LockKey _key;
    private AcquireOptions? _options;

    // Stores the lease, not the handle, so that a handle that the application leaks can be garbage collected and
    // detected.
    private HeldLease? _lease;
    private int _tenure;
    private volatile bool _isEnded;

    private AmbientLocks(AmbientLocks? before) => _before = before;

    /// <summary>The calling flow's most recent acquire.</summary>
    public static AmbientLocks? Last => Newest.Value;

    /// <summary>The deadlock that aborted the acquire, if any.</summary>
    public IReadOnlyList<DeadlockLink>? Deadlock { get; set; }

    private bool IsHeld => _isEnded && _lease is { } lease && lease.IsHeldIn(_tenure);

    private LockMode? Mode => _lease?.Mode ?? _options?.Mode;

    /// <summary>Whether the lock was released, or not acquired.</summary>
    private bool IsOver => _isEnded && !IsHeld;

    /// <summary>Records that the calling flow starts an acquire, unless deadlock detection is off for it.</summary>
    /// <param name="key">The lock key; the default value for a set of locks.</param>
    public static AmbientLocks Enter(AcquireOptions options, LockKey key = default)
    {
        var flow = new AmbientLocks(Prune(Newest.Value)) { _key = key, _options = options };
        if (options.DetectDeadlocks)
        {
            Newest.Value = flow;
        }

        return flow;
    }

    /// <summary>Records that the calling method holds a lock that another method acquired for it.</summary>
    public static void Note(ILockHandle handle)
    {
        Newest.Value = new AmbientLocks(Prune(Newest.Value));
        Newest.Value.End(handle);
    }

    /// <summary>Creates the node for an upgrade of a lock that the calling flow holds.</summary>
    public static AmbientLocks Of(ILockHandle handle)
    {
        var held = new AmbientLocks(Newest.Value);
        held.End(handle);
        return new AmbientLocks(held);
    }

    /// <summary>Records the end of the acquire, with a handle or without one.</summary>
    public void End(ILockHandle? handle)
    {
        if (handle is LockHandle own)
        {
            _lease = own.Lease;
            _tenure = own.Tenure;
            _key = own.Key;
        }

        _isEnded = true;
    }

    /// <summary>Records the end of an acquire of several locks.</summary>
    public void End(IReadOnlyList<ILockHandle> handles)
    {
        foreach (var handle in handles.Skip(1))
        {
            _before = new AmbientLocks(_before);
            _before.End(handle);
        }

        End(handles.FirstOrDefault());
    }

    /// <summary>Returns the most recent locks that the flow acquired before this one and still holds. Their leases are
    /// pinned to this flow, and are no longer handed off.</summary>
    public List<HeldLock> Claim(DeadlockDetector detector)
    {
        var claimed = new List<HeldLock>();
        for (var one = _before; one is not null && claimed.Count < DeadlockQuery.MaxHeld; one = one._before)
        {
            if (one._isEnded && one._lease?.Claim(one._tenure, detector) is { } lease)
            {
                claimed.Add(lease);
            }
        }

        return claimed;
    }

    /// <summary>Returns advice for a flow that waited for an exclusive lock that it already holds; otherwise
    /// null.</summary>
    public string? AdviceFor(LockKey key)
    {
        var one = Mode == LockMode.Exclusive ? _before : null;
        while (one is not null && !(one.IsHeld && one._key == key))
        {
            one = one._before;
        }

        return one?.Mode switch
        {
            LockMode.Exclusive when _options is { ReentrancyScope.IsNone: true } =>
                "The caller already holds this lock; use a ReentrancyScope to acquire it again.",
            LockMode.Shared or LockMode.Upgradeable =>
                "The caller holds a read lock on it; release that first, or use LockMode.Upgradeable and upgrade.",
            _ => null,
        };
    }

    /// <summary>Whether a wait could be part of a deadlock: the flow holds other locks, or holds this one in a shared
    /// mode.</summary>
    public bool MayDeadlock(LockKey key, AcquireOptions options)
    {
        if (!options.DetectDeadlocks || options.WaitOrMaxValue <= DeadlockDetector.FirstCheck)
        {
            return false;
        }

        var one = _before;
        while (one is not null && (one.IsOver || (one._key == key && one.Mode == LockMode.Exclusive)))
        {
            one = one._before;
        }

        return one is not null;
    }

    /// <summary>Unlinks released locks, so that a loop does not build a chain of every lock that it ever
    /// held.</summary>
    private static AmbientLocks? Prune(AmbientLocks? first)
    {
        while (first is { IsOver: true })
        {
            first = first._before;
        }

        var one = first;
        var left = PruneDepth;
        while (one?._before is { } before && left-- > 0)
        {
            if (before.IsOver)
            {
                one._before = before._before;
            }
            else
            {
                one = before;
            }
        }

        return first;
    }
}
