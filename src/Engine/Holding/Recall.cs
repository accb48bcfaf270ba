namespace LockActors.Engine;

/// <summary>A lease that its client keeps when the last holder is done, for the next one of the same client. Whether it
/// is in use is not known here: it counts as held, and is recalled when others want it.</summary>
internal sealed class Recall
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(1);

    private TimeSpan _againAt;
    private TimeSpan _pause;

    /// <summary>How long requests that do not want to wait do so, for a lease that may be idle.</summary>
    private TimeSpan _triesUntil;

    /// <summary>Until when leases may be kept one after another, and when the rest after the last is over.</summary>
    private TimeSpan _keepUntil = LongAgo;
    private TimeSpan _restedAt = LongAgo;

    /// <summary>Who keeps the lease that is held; null when its client gives it back.</summary>
    public object? Keeper { get; private set; }

    /// <summary>When it was first recalled.</summary>
    public TimeSpan? Since { get; private set; }

    /// <summary>Whether a request asks to keep its lease, and is of a kind that can.</summary>
    public static bool IsAskedBy(Waiter placing, LockLimits limits) => limits.MinTtl <= KeptLease.Ttl
        && placing is { Request: { MayKeep: true, Mode: LockMode.Exclusive, ReentrancyScope.IsNone: true } }
        && placing.Caller is not null;

    public bool IsResting(TimeSpan now) => _keepUntil <= now && _restedAt > now;

    public bool MayKeep(TimeSpan now) => Keeper is not null && _keepUntil > now;

    public bool MayRecall(TimeSpan now) => Keeper is not null && _againAt <= now;

    public bool IsAwaited(TimeSpan now) => _triesUntil > now;

    public void Await(TimeSpan now) => _triesUntil = Keeper is null ? _triesUntil : now + FirstPause;

    public void Begin(object keeper, TimeSpan since, bool hasForeignClients)
    {
        Keeper = keeper;
        if (_restedAt <= since)
        {
            _keepUntil = hasForeignClients ? since + KeptLease.Longest - KeptLease.Rest : Never;
        }
    }

    public void End(TimeSpan now)
    {
        _restedAt = Keeper is null ? _restedAt : now + KeptLease.Rest;
        (Keeper, Since, _againAt, _pause, _triesUntil) = (null, null, default, default, default);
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

    public TimeSpan Due(Waiter? next, in Lease lease) => Keeper is null ? Never
        : next is null ? RestDue
        : next.NoWait && !lease.Restored ? Earlier(_againAt, _triesUntil)
        : _againAt;

    /// <summary>One recall is enough for the rest: each renewal says it again.</summary>
    private TimeSpan RestDue => Since is null ? _keepUntil : Never;
}
