namespace LockActors.Client;

/// <summary>A lock that a flow of asynchronous code acquires, and behind it the ones that it acquired before. Code that
/// holds a lock while it waits for another one keeps the first until the wait ends: that is what deadlocks are made
/// of.</summary>
/// <remarks>Code sees what its own method acquired before, and the methods that called it. What an asynchronous method
/// notes is gone for its caller, so <c>Enter</c> is called by methods that are not asynchronous.</remarks>
internal sealed class AmbientLocks
{
    /// <summary>How many of the earlier locks each acquire looks at, to leave out the released ones.</summary>
    private const int Tidied = 4;

    private static readonly AsyncLocal<AmbientLocks?> Newest = new();

    private AmbientLocks? _before;
    private LockKey _key;
    private AcquireOptions? _options;

    // Not the handle itself: one that the application forgets must be found out.
    private HeldLease? _lease;
    private int _turn;
    private volatile bool _isEnded;

    private AmbientLocks(AmbientLocks? before) => _before = before;

    /// <summary>What the calling code acquired or asked for last.</summary>
    public static AmbientLocks? Last => Newest.Value;

    /// <summary>The deadlock that ended the acquire; null when none did.</summary>
    public IReadOnlyList<DeadlockLink>? Deadlock { get; set; }

    private bool IsHeld => _isEnded && _lease is { } lease && lease.IsHeldIn(_turn);

    private LockMode? Mode => _lease?.Mode ?? _options?.Mode;

    /// <summary>Whether the lock was released, or not acquired.</summary>
    private bool IsOver => _isEnded && !IsHeld;

    /// <summary>The calling code begins to acquire a lock. One that takes no part in deadlocks is not noted.</summary>
    /// <param name="options">How it is acquired.</param>
    /// <param name="key">The lock. Default: several.</param>
    public static AmbientLocks Enter(AcquireOptions options, LockKey key = default)
    {
        var flow = new AmbientLocks(Tidy(Newest.Value)) { _key = key, _options = options };
        if (options.DetectDeadlocks)
        {
            Newest.Value = flow;
        }

        return flow;
    }

    /// <summary>The calling method holds a lock that another one acquired for it.</summary>
    public static void Note(ILockHandle handle)
    {
        Newest.Value = new AmbientLocks(Tidy(Newest.Value));
        Newest.Value.End(handle);
    }

    /// <summary>The calling code begins to wait for more of a lock that it holds.</summary>
    public static AmbientLocks Of(ILockHandle handle)
    {
        var held = new AmbientLocks(Newest.Value);
        held.End(handle);
        return new AmbientLocks(held);
    }

    /// <summary>The acquire has ended, with the lock or without it.</summary>
    public void End(ILockHandle? handle)
    {
        if (handle is LockHandle own)
        {
            _lease = own.Lease;
            _turn = own.Turn;
            _key = own.Key;
        }

        _isEnded = true;
    }

    /// <summary>The acquire of several locks has ended.</summary>
    public void End(IReadOnlyList<ILockHandle> handles)
    {
        foreach (var handle in handles.Skip(1))
        {
            _before = new AmbientLocks(_before);
            _before.End(handle);
        }

        End(handles.FirstOrDefault());
    }

    /// <summary>The locks that the code holds now, of the last that it acquired before this one. They are not handed
    /// over any more: their leases stand for this code alone.</summary>
    public List<HeldLock> Claim(DeadlockDetector watch)
    {
        var claimed = new List<HeldLock>();
        for (var one = _before; one is not null && claimed.Count < DeadlockQuery.MaxHeld; one = one._before)
        {
            if (one._isEnded && one._lease?.Claim(one._turn, watch) is { } lease)
            {
                claimed.Add(lease);
            }
        }

        return claimed;
    }

    /// <summary>What to tell code that waited to hold a lock alone which it holds already; null for other
    /// code.</summary>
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
                "The calling code holds it already; with a ReentrancyScope it may hold it twice.",
            LockMode.Shared or LockMode.Upgradeable =>
                "The calling code reads it; release it first, or read with LockMode.Upgradeable and upgrade.",
            _ => null,
        };
    }

    /// <summary>Whether a wait may be part of a deadlock: the code holds other locks, or shares this
    /// one.</summary>
    public bool MayDeadlock(LockKey key, AcquireOptions options)
    {
        if (!options.DetectDeadlocks || options.WaitOrMaxValue <= DeadlockDetector.FirstLook)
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

    /// <summary>Leaves out what is released, for good: a loop must not make a chain of all that it ever held.</summary>
    private static AmbientLocks? Tidy(AmbientLocks? first)
    {
        while (first is { IsOver: true })
        {
            first = first._before;
        }

        var one = first;
        var left = Tidied;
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
