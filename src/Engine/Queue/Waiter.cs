namespace LockActors.Engine;

/// <summary>One request that waits, or whose lease is on its way into the store.</summary>
internal sealed class Waiter
{
    private const int MaxSpares = 16;

    /// <summary>Waiters to be used again, by any machine on this thread: a lock that is held needs none.</summary>
    [ThreadStatic]
    private static Waiter? _spares;

    [ThreadStatic]
    private static int _spareCount;

    public LockRequest Request = null!;

    /// <summary>The lease as the store will know it.</summary>
    public LeaseId Lease;

    /// <summary>The lease as its holder will know it, unless it joins others.</summary>
    public LeaseId Own;

    /// <summary>How many tokens its lease has. The same at each try, for that is its epoch.</summary>
    public int Block;

    /// <summary>Who is told of a grant that answers no open call: the newest caller of the request.</summary>
    public object? Caller;

    /// <summary>The open call; none while the waiter polls.</summary>
    public CallId Call;

    /// <summary>Its place in the queue: when it asked, and its number where two asked at one moment.</summary>
    public TimeSpan Order;
    public long Number;

    public TimeSpan Since;
    public TimeSpan WaitUntil;

    /// <summary>When an open call is answered with the position.</summary>
    public TimeSpan HoldUntil;

    /// <summary>When a waiter without an open call loses its place.</summary>
    public TimeSpan LiveUntil;

    /// <summary>Its client is known to be gone, or was silent while a grant waited to be confirmed: it is passed over
    /// until it asks again, and keeps its place.</summary>
    public bool IsGone;

    /// <summary>It was given more time after a pause of the process, and has not asked again since.</summary>
    public bool WasExtended;

    /// <summary>It stood in the queue, so its grant comes later than its call.</summary>
    public bool HasQueued;

    /// <summary>The store was asked and did not answer, so its lease id may be in the store.</summary>
    public bool MayBePlaced;

    /// <summary>It was cancelled while its lease was on the way into the store.</summary>
    public bool CancelledWhilePlacing;

    /// <summary>Whether its client may cache the lease that is written for it.</summary>
    public bool MayKeep;

    /// <summary>Since when it has looked, without a wait, at a lease of another process that may be idle.</summary>
    private TimeSpan? _triesSince;

    /// <summary>The store had another limit when it was asked.</summary>
    public bool HasMetOtherLimit;

    private string? _name;

    public Waiter? Before;
    public Waiter? Behind;

    public RequestId Id => Request.Id;

    /// <summary>It does not wait: it takes its turn at once or is told that the lock is busy.</summary>
    public bool NoWait => WaitUntil == Never;

    public bool IsUpgrade => !Request.Raises.IsNone;

    /// <summary>The limit that later requests must have; 0 for any.</summary>
    public int Limit => HasMetOtherLimit ? 0 : Request.Limit;

    /// <summary>The text by which others know the request; it costs a hash.</summary>
    public string Name => _name ??= Id.ToString();

    /// <summary>The moment at which something about this waiter is due.</summary>
    public TimeSpan Due => Earlier(Call.IsNone ? LiveUntil : HoldUntil, WaitUntil);

    /// <summary>How much of the wait is over already, at a machine before this one.</summary>
    public static TimeSpan WaitedOf(LockRequest request) => Earlier(request.WaitedFor, WaitOf(request));

    /// <summary>How long the call may stay open while the request is queued.</summary>
    public static TimeSpan HoldOf(LockRequest request) => Earlier(request.Hold ?? Never, WaitOf(request));

    public static Waiter Rent(CallId call, LockRequest request, LeaseId newLease, uint service, TimeSpan now)
    {
        var waiter = _spares ?? new Waiter();
        _spares = waiter.Behind;
        waiter.Behind = null;
        _spareCount = Math.Max(0, _spareCount - 1);
        waiter.Request = request;
        waiter.Caller = request.Caller;
        waiter.Call = call;
        waiter.Own = newLease;
        waiter.Lease = request.Mode == LockMode.Exclusive
            ? newLease
            : newLease.NewGroup(service, request.Mode == LockMode.Semaphore);
        waiter.Since = now - WaitedOf(request);
        waiter.LiveUntil = Never;
        (waiter.WaitUntil, waiter.HoldUntil) = request.Wait > TimeSpan.Zero
            ? (waiter.Since + WaitOf(request), now + HoldOf(request))
            : (Never, Never);
        return waiter;
    }

    /// <summary>Places its lease, in the place of one that is over if there is one.</summary>
    public StoreEffect Placing(
        FencingToken token, in StaleLeases.Entry old, LeaseId lastGivenUp, LockLimits limits, TimeSpan now) => new()
        {
            Verb = old.Lease.IsNone || old.Lease == Lease ? StoreVerb.Place : StoreVerb.Replace,
            Lease = Lease,
            Old = old.Lease,
            OldLeftAtMost = old.LeftAtMost(now),
            OldEpoch = old.Epoch,
            LastEnded = lastGivenUp,
            Token = token,
            TokenBlock = Block,
            Ttl = MayKeep ? Earlier(Request.Ttl, CachedLease.Ttl) : Request.Ttl,
            Limit = Request.Limit,
            Permits = Request.Permits,
            Longest = limits.Longest(),
            Holder = Request.Holder,
            ReentrancyScope = Request.ReentrancyScope,
            Request = Id,
            WaitedFor = NoWait ? null : now - Since,
        };

    /// <summary>When a request without a wait looks again at a lease that may be idle; null when it is told now that
    /// the lock is busy.</summary>
    public TimeSpan? NextTry(CacheTag lease, TimeSpan now)
    {
        var since = _triesSince ??= now;
        var until = since + CachedLease.RecallTimeout;
        var pause = Later(TimeSpan.FromMilliseconds(1), (now - since) / 4);
        return NoWait && lease.MayBeIdle && now < until ? Earlier(now + pause, until) : null;
    }

    /// <summary>Whether it waits for the lock in a mode that excludes a later request, which must not pass it.
    /// </summary>
    public bool Precludes(LockRequest later) =>
        this is { NoWait: false, IsGone: false, CancelledWhilePlacing: false, HasMetOtherLimit: false }
        && (IsUpgrade || later.Mode == LockMode.Exclusive
            || Holders.Sharing(later.Mode) != Holders.Sharing(Request.Mode));

    public bool AskedBefore(Waiter other) =>
        Order < other.Order || (Order == other.Order && Number < other.Number);

    /// <summary>Gives it back, for another request.</summary>
    public void Return()
    {
        Invariant.Require(Before is null && Behind is null);
        Request = null!;
        Caller = null;
        _name = null;
        _triesSince = null;
        IsGone = WasExtended = HasQueued = MayBePlaced = CancelledWhilePlacing = HasMetOtherLimit = false;
        if (_spareCount < MaxSpares)
        {
            Behind = _spares;
            _spares = this;
            _spareCount = _spareCount + 1;
        }
    }

    private static TimeSpan WaitOf(LockRequest request) => Earlier(request.Wait, LockRequest.WithoutEnd);
}
