namespace LockActors.Engine;

/// <summary>The fencing tokens of a key: each is above the last one, and not behind the wall clock.</summary>
internal struct Tokens
{
    /// <summary>How far blocks of tokens may run ahead of the clock, in microseconds: after a loss of all memory the
    /// next token must be higher, and no process starts within a millisecond.</summary>
    private const int MostAhead = 1000;

    /// <summary>The same for kept leases: the next lease begins above the whole block, for no message tells how much of
    /// it was used.</summary>
    private const int MostAheadWhenKept = 65_536;

    /// <summary>A lease that seems older, in microseconds, has a token of another kind: a year.</summary>
    private const long LongestTold = 365 * TimeSpan.MicrosecondsPerDay;

    private long _last;
    private long _latestTime;

    public readonly FencingToken Last => new(_last);

    public readonly FencingToken LastWithinTime => new(Math.Min(_last, _latestTime));

    /// <summary>A higher token would not count as one in the store, and the next could be lower.</summary>
    public readonly bool AreUsedUp => _last >= FencingToken.Highest;

    /// <summary>How long ago a token was granted, or a little less. For people only: clocks may be wrong.</summary>
    public static TimeSpan AgeOf(FencingToken token, Moment now) =>
        now.UnixMicroseconds - token.Value is > 0 and < LongestTold and var age ? TimeSpan.FromMicroseconds(age)
            : TimeSpan.Zero;

    public void See(Moment now) => _latestTime = Math.Max(_latestTime, now.UnixMicroseconds);

    public void RaiseTo(long token) => _last = Math.Max(_last, token);

    public FencingToken Next(Moment now) => new(_last = Math.Max(_last + 1, now.UnixMicroseconds));

    /// <summary>The first token of a lease, which gets as many as it may need, and as stay near the clock.</summary>
    public FencingToken NextBlock(Waiter placing, Moment now)
    {
        var first = Next(now);
        if (!placing.MayBePlaced)
        {
            // A kept lease leaves the next one little room.
            var ahead = _last - now.UnixMicroseconds;
            var wanted = placing.Request.Mode == LockMode.Exclusive ? placing.Request.TokenBlock : 1;
            var room = placing.MayKeep || ahead > MostAhead ? MostAheadWhenKept : MostAhead;
            placing.Block = (int)Math.Clamp(room - ahead, 1, placing.MayKeep ? MostAheadWhenKept : wanted);
        }

        _last += placing.Block - 1;
        return first;
    }
}
