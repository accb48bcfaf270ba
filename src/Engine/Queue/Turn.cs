namespace LockActors.Engine;

/// <summary>Limits how long one process keeps a lock busy, in a store that has no wait queue. Other processes can only
/// poll there. If one of them wants the lock, it is left free for longer than their poll interval.</summary>
internal sealed class Turn
{
    /// <summary>How long the lock may be held almost without a break.</summary>
    public static readonly TimeSpan Length = TimeSpan.FromSeconds(3);

    /// <summary>How long the lock is left free for other processes. A waiting process of any LockActors version polls
    /// at least once a second.</summary>
    public static readonly TimeSpan Gap = TimeSpan.FromSeconds(1.1);

    /// <summary>The time for which the lock was held, less twice the time for which it was free. A lock that is free
    /// for a third of the time needs no gap, because polls find it free.</summary>
    private TimeSpan _busy;
    private TimeSpan _since = LongAgo;
    private bool _isHeld;

    /// <summary>Whether the last grant followed a break. Its holder does not count as busy time, because a process that
    /// holds a lock once, however long, has not overtaken any other process.</summary>
    private bool _isFirstGrant;

    /// <summary>Whether the removal that ended the turn has found that another process wants the lock.</summary>
    private bool _isWanted;

    /// <summary>Whether the lease must be removed instead of handed off, to learn who else wants the lock.</summary>
    public bool IsOver(TimeSpan now) => BusyAt(now) >= Length;

    /// <summary>Ends the turn. If no other process has asked, the next one begins at once.</summary>
    public void OnEnded(bool isWanted, TimeSpan now)
    {
        OnFree(now);
        _isWanted = isWanted;
        _busy = isWanted ? _busy : TimeSpan.Zero;
    }

    public void OnGranted(TimeSpan now)
    {
        _isWanted = false;
        var followsBreak = !_isHeld && _since + Gap <= now;
        _busy = followsBreak ? TimeSpan.Zero
            : _isHeld ? BusyAt(now)
            : Later(_busy - (2 * (now - _since)), TimeSpan.Zero);
        _since = now;
        _isHeld = true;
        _isFirstGrant = followsBreak;
    }

    /// <summary>Notes that the store has no lease of this process.</summary>
    public void OnFree(TimeSpan now)
    {
        if (_isHeld)
        {
            _busy = BusyAt(now);
            _since = now;
            _isHeld = false;
        }
    }

    /// <summary>When a waiter may get the lock. The gap delays it by at most half of its wait timeout, and never delays
    /// a try-acquire.</summary>
    public TimeSpan NextGrantAt(Waiter waiter, TimeSpan now) => waiter.NoWait || !IsOver(now) || !(_isHeld || _isWanted)
        ? LongAgo
        : Earlier((_isHeld ? now : _since) + Gap, waiter.Since + ((waiter.WaitUntil - waiter.Since) / 2));

    private TimeSpan BusyAt(TimeSpan now) =>
        _isHeld && !_isFirstGrant ? Earlier(_busy + (now - _since), Length) : _busy;
}
