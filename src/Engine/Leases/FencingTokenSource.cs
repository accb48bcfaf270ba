namespace LockActors.Engine;

/// <summary>Issues the fencing tokens of a key. Each token is above the previous one, and not behind the wall clock in
/// microseconds.</summary>
internal struct FencingTokenSource
{
    /// <summary>How far blocks of tokens may run ahead of the clock, in microseconds. The first token after a loss of
    /// all state must be higher, and no process restarts within a millisecond.</summary>
    private const int MaxAhead = 1000;

    /// <summary>The same limit for cached leases. The next lease starts above the whole block, because the client does
    /// not report how much of it was used.</summary>
    private const int MaxAheadWhenCached = 65_536;

    /// <summary>One year in microseconds. A token that seems older than this was not derived from the clock.</summary>
    private const long MaxAge = 365 * TimeSpan.MicrosecondsPerDay;

    private long _last;
    private long _latestTime;

    public readonly FencingToken Last => new(_last);

    public StoredTokens Stored { readonly get; set; }

    public readonly FencingToken LastWithinTime => new(Math.Min(_last, _latestTime));

    /// <summary>Whether the tokens are exhausted. The store would not recognize a higher value as a token, and could
    /// then accept a lower one.</summary>
    public readonly bool AreUsedUp => _last >= FencingToken.Highest;

    /// <summary>Estimates how long ago a token was issued. It is for display only, because clocks may be
    /// wrong.</summary>
    public static TimeSpan AgeOf(FencingToken token, Moment now) =>
        now.UnixMicroseconds - token.Value is > 0 and < MaxAge and var age ? TimeSpan.FromMicroseconds(age)
            : TimeSpan.Zero;

    public void ObserveClock(Moment now) => _latestTime = Math.Max(_latestTime, now.UnixMicroseconds);

    public void RaiseTo(long token) => _last = Math.Max(_last, token);

    /// <summary>Records that the store has written or extended a lease, so that all earlier ones have ended.</summary>
    public void OnStored(FencingToken first) =>
        Stored = first > Stored.FirstOfLatestLease ? Stored with { FirstOfLatestLease = first } : Stored;

    public void OnLeaseEnded(FencingToken last) =>
        Stored = last > Stored.LastOfEndedLease ? Stored with { LastOfEndedLease = last } : Stored;

    /// <summary>The token for the new readers of a loaded read lock. If the lock precedes a lease that this process has
    /// stored, a standby has restored it from outdated memory, and they come just after the last lease that has ended
    /// here. A higher token would keep the restore of the current lease from replacing the read lock.</summary>
    public readonly FencingToken OfReadersOf(RestoredLease found) =>
        found.Token < Stored.FirstOfLatestLease && found.Token < Stored.LastOfEndedLease
            ? new(Stored.LastOfEndedLease.Value + 1)
            : found.Token;

    /// <summary>Whether a loaded lease is exclusive, and older than the latest lease that this process has written or
    /// extended.</summary>
    public readonly bool IsSuperseded(RestoredLease found) =>
        !found.Lease.IsOfGroup && found.Token < Stored.FirstOfLatestLease;

    public FencingToken Next(Moment now) => new(_last = Math.Max(_last + 1, now.UnixMicroseconds));

    /// <summary>Reserves a block of tokens for a lease, and returns the first. The block is as large as requested, as
    /// long as it stays near the clock.</summary>
    public FencingToken NextBlock(Waiter granting, int wanted, Moment now)
    {
        var first = Next(now);
        if (!granting.MayBeStored)
        {
            granting.Block = granting.MayCache
                ? (int)Math.Clamp(MaxAheadWhenCached - Ahead(now), 1, MaxAheadWhenCached)
                : Math.Clamp(Room(now), 1, wanted);
        }

        _last += granting.Block - 1;
        return first;
    }

    /// <summary>How many tokens may be reserved now. After a cached lease, or a grant by a process whose clock is
    /// ahead, the counter is far ahead of the clock, so the larger limit applies.</summary>
    public readonly int Room(Moment now) =>
        (int)Math.Max(0, (Ahead(now) > MaxAhead ? MaxAheadWhenCached : MaxAhead) - Ahead(now));

    private readonly long Ahead(Moment now) => Math.Max(0, _last - now.UnixMicroseconds);
}
