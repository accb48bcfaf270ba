namespace LockActors.Engine;

/// <summary>A lease that its client keeps when the last holder is done, for the next one of the same client. Whether it
/// is in use is not known here: it counts as held, and is recalled when others want it.</summary>
internal sealed class Recall
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(1);

    /// <summary>So long another process has to take a lock that it wanted.</summary>
    private static readonly TimeSpan TurnOfOthers = TimeSpan.FromMilliseconds(20);

    private TimeSpan _yieldUntil = LongAgo;
    private bool _isWantedOutside;
    private TimeSpan _againAt;
    private TimeSpan _pause;

    /// <summary>How long requests that do not want to wait do so, for a lease that may be idle.</summary>
    private TimeSpan _triesUntil;

    /// <summary>Until when leases may be kept one after another, and when the rest after the last is over.</summary>
    private TimeSpan _keepUntil = LongAgo;
    private TimeSpan _restedAt = LongAgo;

    /// <summary>Whether the client may cache the lease that is held.</summary>
    public bool IsCached { get; private set; }

    /// <summary>Who is told of its recall. A client that cannot hear it gives the lease back by itself.</summary>
    public object? Keeper { get; private set; }

    /// <summary>When it was first recalled.</summary>
    public TimeSpan? Since { get; private set; }

    /// <summary>Whether a request asks to keep its lease, and is of a kind that can.</summary>
    public static bool IsAskedBy(LockRequest request) =>
        request is { MayKeep: true, Mode: LockMode.Exclusive, ReentrancyScope.IsNone: true };

    /// <summary>Whether such a request may cache its lease now.</summary>
    public bool Allows(Waiter placing, LockLimits limits, TimeSpan now) => !Yields(now)
        && (placing.Request.Keeper ?? placing.Caller) is not null
        && limits.MinTtl <= CachedLease.Ttl
        && (_keepUntil > now || _restedAt <= now);

    /// <summary>Whether leases leave the store with their holders for now, for other processes.</summary>
    public bool Yields(TimeSpan now) => _yieldUntil > now;

    /// <summary>Whether the client is told that it may go on caching the lease.</summary>
    public bool MayKeep(TimeSpan now) => IsCached && !_isWantedOutside && _keepUntil > now;

    /// <summary>Whether the lease may have no holder. One that was just recalled, and is still there, has one.
    /// </summary>
    public bool MayBeIdle(TimeSpan now) => IsCached && _againAt <= now;

    public bool IsAwaited(TimeSpan now) => _triesUntil > now;

    /// <summary>Lets try-acquires wait for the answer to a recall.</summary>
    public void Await(TimeSpan now)
    {
        if (MayBeIdle(now))
        {
            _triesUntil = now + CachedLease.RecallTimeout;
        }
    }

    public void OnWantedOutside(TimeSpan now)
    {
        _yieldUntil = now + TurnOfOthers;
        _isWantedOutside = IsCached;
    }

    public void Begin(object? keeper, TimeSpan since, bool hasForeignClients)
    {
        IsCached = true;
        Keeper = keeper;
        if (_restedAt <= since)
        {
            _keepUntil = hasForeignClients ? since + CachedLease.Longest - CachedLease.Rest : Never;
        }
    }

    public void End(TimeSpan now)
    {
        _restedAt = IsCached ? now + CachedLease.Rest : _restedAt;
        _yieldUntil = _isWantedOutside ? now + TurnOfOthers : _yieldUntil;
        IsCached = false;
        Keeper = null;
        Since = null;
        _isWantedOutside = false;
        _againAt = default;
        _pause = default;
        _triesUntil = default;
    }

    /// <summary>Whether to recall now: again and again while a waiter wants the lease, for messages get lost.</summary>
    public bool Try(Waiter? next, in Lease lease, TimeSpan now)
    {
        if (!MayBeIdle(now) || !(next is null ? RestDue <= now : !next.NoWait || lease.IsUnclaimed || IsAwaited(now)))
        {
            return false;
        }

        if (Since is null)
        {
            Since = now;
            Await(now);
        }

        _pause = _pause == default ? FirstPause : Earlier(_pause * 2, LongestPause);
        _againAt = now + _pause;
        return true;
    }

    public TimeSpan Due(Waiter? next, in Lease lease) => !IsCached ? Never
        : next is null ? RestDue
        : next.NoWait && !lease.IsUnclaimed ? Earlier(_againAt, _triesUntil)
        : _againAt;

    /// <summary>One recall is enough where no request waits here: each renewal says it again.</summary>
    private TimeSpan RestDue => Since is not null ? Never
        : _isWantedOutside ? LongAgo
        : _keepUntil;
}
