namespace LockActors.Engine;

/// <summary>A lease that its client keeps when the last holder is done, for the next one of the same client. Whether it
/// is in use is not known here: it counts as held, and is recalled when others want it.</summary>
internal sealed class Recall
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(1);

    /// <summary>After a lease that was kept briefly, some are not, so that foreign clients find the key free.</summary>
    private static readonly TimeSpan BriefRest = KeptLease.Linger / 6;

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

    /// <summary>How the lease that is held is kept.</summary>
    public Keeping Keeping { get; private set; }

    /// <summary>Who is told of its recall. A client that cannot hear it gives the lease back by itself.</summary>
    public object? Keeper { get; private set; }

    /// <summary>When it was first recalled.</summary>
    public TimeSpan? Since { get; private set; }

    /// <summary>Whether a request asks to keep its lease, and is of a kind that can.</summary>
    public static bool IsAskedBy(LockRequest request) =>
        (request.MayKeep || request.MayLinger) && request is { Mode: LockMode.Exclusive, ReentrancyScope.IsNone: true };

    /// <summary>How such a request may keep it.</summary>
    public Keeping Allow(Waiter placing, LockLimits limits, TimeSpan now) => Yields(now) ? Keeping.None
        : placing.Request.MayKeep && (placing.Request.Keeper ?? placing.Caller) is not null
            && limits.MinTtl <= KeptLease.Ttl && (_keepUntil > now || _restedAt <= now) ? Keeping.UntilRecalled
        : placing.Request.MayLinger ? Keeping.Briefly
        : Keeping.None;

    /// <summary>Whether leases leave the store with their holders for now, for other processes.</summary>
    public bool Yields(TimeSpan now) => _yieldUntil > now;

    /// <summary>What the client is told.</summary>
    public Keeping At(TimeSpan now) =>
        _isWantedOutside || (Keeping == Keeping.UntilRecalled && _keepUntil <= now) ? Keeping.None : Keeping;

    /// <summary>Whether the lease may have no holder: one that was just recalled, and is still there, has.</summary>
    public bool MayBeIdle(TimeSpan now) => Keeping == Keeping.Briefly || MayRecall(now);

    public bool IsAwaited(TimeSpan now) => _triesUntil > now;

    public void Await(TimeSpan now) => _triesUntil = Keeping == Keeping.None ? _triesUntil
        : now + (Keeping == Keeping.Briefly ? KeptLease.TryOfLingering : KeptLease.TryOfKept);

    public void OnWantedOutside(TimeSpan now) =>
        (_yieldUntil, _isWantedOutside) = (now + TurnOfOthers, Keeping != Keeping.None);

    public void Begin(Keeping keeping, object? keeper, TimeSpan since, bool hasForeignClients)
    {
        (Keeping, Keeper) = (keeping, keeper);
        if (keeping == Keeping.UntilRecalled && _restedAt <= since)
        {
            _keepUntil = hasForeignClients ? since + KeptLease.Longest - KeptLease.Rest : Never;
        }
    }

    public void End(TimeSpan now)
    {
        _restedAt = Keeping == Keeping.UntilRecalled ? now + KeptLease.Rest : _restedAt;
        _yieldUntil = _isWantedOutside ? now + TurnOfOthers
            : Keeping == Keeping.Briefly ? now + BriefRest
            : _yieldUntil;
        (Keeping, Keeper, Since, _isWantedOutside) = (Keeping.None, null, null, false);
        (_againAt, _pause, _triesUntil) = (default, default, default);
    }

    /// <summary>Whether to recall now: again and again while a waiter wants the lease, for messages get lost.</summary>
    public bool Try(Waiter? next, in Lease lease, TimeSpan now)
    {
        if (!MayRecall(now) || !(next is null ? RestDue <= now : !next.NoWait || lease.Restored || IsAwaited(now)))
        {
            return false;
        }

        Since ??= now;
        _pause = _pause == default ? FirstPause : Earlier(_pause * 2, LongestPause);
        _againAt = now + _pause;
        return true;
    }

    public TimeSpan Due(Waiter? next, in Lease lease) => Keeping == Keeping.None ? Never
        : next is null ? RestDue
        : next.NoWait && !lease.Restored ? Earlier(_againAt, _triesUntil)
        : _againAt;

    private bool MayRecall(TimeSpan now) => Keeping != Keeping.None && _againAt <= now;

    /// <summary>One recall is enough where no request waits here: each renewal says it again.</summary>
    private TimeSpan RestDue => Since is not null ? Never
        : _isWantedOutside ? LongAgo
        : Keeping == Keeping.UntilRecalled ? _keepUntil
        : Never;
}
