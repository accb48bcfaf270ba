namespace LockActors.Engine;

/// <summary>Limits how long one process keeps a lock busy, in a store that has no wait queue. Other processes can only
/// poll there, and leave no trace of it, so the lock is left free for longer than their poll interval.</summary>
internal sealed class Turn
{
    /// <summary>How long the lock may be held almost without a break.</summary>
    public static readonly TimeSpan Length = TimeSpan.FromSeconds(3);

    /// <summary>A waiting process of any release polls at least once a second.</summary>
    public static readonly TimeSpan Gap = TimeSpan.FromSeconds(1.1);

    /// <summary>The time for which the lock was held, less twice the time for which it was free. A lock that is free
    /// for a third of the time needs no gap, because polls find it free.</summary>
    private TimeSpan _busy;
    private TimeSpan _since = LongAgo;
    private bool _isHeld;

    public void OnGranted(TimeSpan now)
    {
        var busy = _isHeld ? BusyAt(now) : _since + Gap <= now ? TimeSpan.Zero : _busy - (2 * (now - _since));
        (_busy, _since, _isHeld) = (Later(busy, TimeSpan.Zero), now, true);
    }

    /// <summary>Notes that the store has no lease of this process.</summary>
    public void OnFree(TimeSpan now)
    {
        if (_isHeld)
        {
            (_busy, _since, _isHeld) = (BusyAt(now), now, false);
        }
    }

    /// <summary>When a waiter may get the lock. It gives up at most half of its wait timeout to the gap, and a
    /// try-acquire gives up nothing.</summary>
    public TimeSpan NextGrantAt(Waiter waiter, TimeSpan now) => waiter.NoWait || BusyAt(now) < Length
        ? LongAgo
        : Earlier((_isHeld ? now : _since) + Gap, waiter.Since + ((waiter.WaitUntil - waiter.Since) / 2));

    private TimeSpan BusyAt(TimeSpan now) => _isHeld ? Earlier(_busy + (now - _since), Length) : _busy;
}
