namespace LockActors.Engine;

/// <summary>The state of lease caching. A client may keep a released lease for its next holder. The machine does not
/// know whether such a lease is in use, so it counts it as held, and recalls it when another request needs
/// it.</summary>
/// <param name="hasWaitQueue">Whether the store tells a waiting process of a release.</param>
internal sealed class LeaseCacheState(bool hasWaitQueue)
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(1);

    /// <summary>How long another process has to acquire a lock that it has recalled. Without a wait queue, it needs
    /// several polls to find a busy lock free.</summary>
    private readonly TimeSpan _yieldTime = hasWaitQueue ? TimeSpan.FromMilliseconds(20) : TimeSpan.FromSeconds(4);

    private TimeSpan _yieldUntil = LongAgo;
    private bool _isWantedElsewhere;
    private TimeSpan _againAt;
    private TimeSpan _pause;

    /// <summary>When the first recall since the last verification times out.</summary>
    private TimeSpan _verifyFrom = Never;

    /// <summary>Until when try-acquires wait for the recall of a lease that may be idle.</summary>
    private TimeSpan _triesUntil;

    /// <summary>Until when consecutive leases may be cached, and when the pause in caching that follows them ends.
    /// </summary>
    private TimeSpan _cacheUntil = LongAgo;
    private TimeSpan _pauseEndsAt = LongAgo;

    /// <summary>Whether the client may cache the current lease.</summary>
    public bool IsCached { get; private set; }

    /// <summary>The client to notify of a recall. A client that cannot receive recalls returns the lease by
    /// itself.</summary>
    public object? Owner { get; private set; }

    /// <summary>When the lease was first recalled.</summary>
    public TimeSpan? Since { get; private set; }

    /// <summary>Whether a request asks to cache its lease, and is eligible.</summary>
    public static bool IsAskedBy(LockRequest request) =>
        request is { MayKeep: true, Mode: LockMode.Exclusive, ReentrancyScope.IsNone: true };

    /// <summary>Decides, before the lease of such a request is written, whether its client may cache it. If so, the
    /// lease id carries the address for recalls.</summary>
    public bool TryAllow(Waiter granting, ushort? address, LockLimits limits, TimeSpan now)
    {
        var isAllowed = !Yields(now)
            && (granting.Request.Keeper ?? granting.Caller) is not null
            && limits.MinTtl <= CachedLease.Ttl
            && (_cacheUntil > now || _pauseEndsAt <= now);
        if (isAllowed && !granting.MayBeStored && address is { } recallAt)
        {
            granting.Lease = granting.Lease.With(CacheTag.Of(recallAt));
        }

        return isAllowed;
    }

    /// <summary>Creates the notification that asks the client to return its cached lease.</summary>
    public Answer Recall(LeaseId lease) => new() { Caller = Owner, Kind = AnswerKind.Recalled, Lease = lease };

    /// <summary>Whether caching is suspended, so that another process can acquire the lock.</summary>
    public bool Yields(TimeSpan now) => _yieldUntil > now;

    /// <summary>Whether the client may go on caching the lease.</summary>
    public bool MayCache(TimeSpan now) => IsCached && !_isWantedElsewhere && _cacheUntil > now;

    /// <summary>Whether a try-acquire should wait for the recall of the lease.</summary>
    public bool MayBeReturnedSoon(TimeSpan now) => MayBeIdle(now) || IsAwaited(now);

    /// <summary>Whether the cached lease may be unused. It counts as in use if its client has not returned it after a
    /// recent recall.</summary>
    public bool MayBeIdle(TimeSpan now) => IsCached && _againAt <= now;

    /// <summary>Whether the lease is cached, and no recall has gone unanswered since its last verification. Otherwise
    /// its client may have returned it to another activation.</summary>
    public bool ReliesOnRecall(TimeSpan now) => IsCached && (now < _verifyFrom || IsAwaited(now));

    public void OnVerified() => _verifyFrom = Never;

    public bool IsAwaited(TimeSpan now) => _triesUntil > now;

    /// <summary>Starts the period in which try-acquires wait for the client to answer a recall.</summary>
    public void Await(TimeSpan now)
    {
        if (MayBeIdle(now))
        {
            _triesUntil = now + CachedLease.RecallTimeout;
        }
    }

    public void OnWantedElsewhere(TimeSpan now)
    {
        _yieldUntil = now + _yieldTime;
        _isWantedElsewhere = IsCached;
    }

    public void Begin(object? cacheOwner, TimeSpan since, bool hasThirdPartyClients)
    {
        IsCached = true;
        Owner = cacheOwner;
        if (_pauseEndsAt <= since)
        {
            _cacheUntil = hasThirdPartyClients ? since + CachedLease.Longest - CachedLease.Rest : Never;
        }
    }

    public void End(TimeSpan now)
    {
        _pauseEndsAt = IsCached ? now + CachedLease.Rest : _pauseEndsAt;
        _yieldUntil = _isWantedElsewhere ? now + _yieldTime : _yieldUntil;
        IsCached = false;
        Owner = null;
        Since = null;
        _isWantedElsewhere = false;
        _againAt = default;
        _pause = default;
        _triesUntil = default;
        _verifyFrom = Never;
    }

    /// <summary>Whether to send a recall now. It is repeated while a waiter needs the lease, because messages can be
    /// lost.</summary>
    public bool TryRecall(Waiter? next, in Lease lease, TimeSpan now)
    {
        var isWanted = next is null ? IdleRecallDue <= now : !next.NoWait || lease.IsUnclaimed || IsAwaited(now);
        if (!MayBeIdle(now) || !isWanted)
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
        _verifyFrom = Earlier(_verifyFrom, now + CachedLease.RecallTimeout);
        return true;
    }

    public TimeSpan Due(Waiter? next, in Lease lease)
    {
        if (!IsCached)
        {
            return Never;
        }

        if (next is null)
        {
            return IdleRecallDue;
        }

        return next.NoWait && !lease.IsUnclaimed ? Earlier(_againAt, _triesUntil) : _againAt;
    }

    /// <summary>When to recall the lease if no request waits here. One recall is then enough, because each renewal
    /// reply repeats it.</summary>
    private TimeSpan IdleRecallDue => this switch
    {
        { Since: not null } => Never,
        { _isWantedElsewhere: true } => LongAgo,
        _ => _cacheUntil,
    };
}
