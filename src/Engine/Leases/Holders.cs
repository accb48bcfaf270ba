namespace LockActors.Engine;

/// <summary>The holders of the lock: one exclusive holder, or several that share one lease in the store.</summary>
internal struct Holders()
{
    public Permits Permits = new();
    public HolderLimits Limits;

    /// <summary>The readers or holders of permits by lease id. Null unless the lock is shared.</summary>
    private Dictionary<LeaseId, Holder>? _byLease;
    private Dictionary<RequestId, Holder>? _byRequest;
    private Holder? _spare;
    private TimeSpan _nextDue;

    /// <summary>The holder of an exclusive lock.</summary>
    public Holder? Only { get; private set; }

    public LockMode Mode { get; private set; }

    /// <summary>A placeholder for <see cref="UnknownHolders"/>. Null if there can be none.</summary>
    public Holder? Unknown { get; set; }

    /// <summary>Whether the unknown holders can only be plain readers.</summary>
    public bool LacksOnlyReaders { get; set; }

    /// <summary>Whether every holder of permits and the upgradeable reader are known.</summary>
    public readonly bool KnowsLimitedShares => Unknown is null || LacksOnlyReaders;

    /// <summary>Whether new holders are kept from joining, because another lock service has waiters, or the store
    /// renews only the current holders.</summary>
    public bool IsClosed { get; set; }

    /// <summary>Whether the store renews an exclusive lease, but admits no further hold.</summary>
    public readonly bool IsClosedExclusive => IsClosed && Only is not null;

    /// <summary>Whether they are readers or holders of permits, even if there is only one.</summary>
    public readonly bool ShareLease => _byLease is not null;

    /// <summary>Whether the lock is a semaphore whose holders are all known.</summary>
    public readonly bool CountsPermits => ShareLease && Mode == LockMode.Semaphore && Unknown is null;

    /// <summary>The permits that a restore must give the lease, including those of unknown holders.</summary>
    public readonly int PermitsInUse =>
        Mode == LockMode.Semaphore ? Math.Max(Permits.Taken, Unknown is null ? 1 : Permits.Inherited) : 0;

    /// <summary>The number of holders. All unknown holders together count as one.</summary>
    public readonly int Count => (_byLease?.Count ?? (Only is null ? 0 : 1)) + (Unknown is null ? 0 : 1);

    /// <summary>The known holders.</summary>
    public readonly IReadOnlyCollection<Holder> Known => this switch
    {
        { _byLease: { } several } => several.Values,
        { Only: { } only } => [only],
        _ => [],
    };

    /// <summary>A lower bound of the next expiry. With several holders it may be too early, but never too
    /// late.</summary>
    public readonly TimeSpan NextDue => Only?.Deadline ?? _nextDue;

    /// <summary>Starts an empty set of holders for a new lease.</summary>
    /// <param name="reserved">See <see cref="Permits.Reserved"/>.</param>
    /// <param name="tokens">See <see cref="Permits.TokensLeft"/>.</param>
    public void Begin(LockMode mode, int? reserved = null, int tokens = 0)
    {
        Clear();
        Mode = mode.OfLock();
        Permits.CheckedLimit = 0;
        Permits.MayBeResetLate = false;
        Permits.Reserved = reserved;
        Permits.TokensLeft = tokens;
        if (mode != LockMode.Exclusive)
        {
            _byLease = [];
            _byRequest = [];
        }
    }

    public void Clear()
    {
        _spare = Only ?? _spare;
        Permits.IsReturning = false;
        Only = null;
        Unknown = null;
        _byLease = null;
        _byRequest = null;
        Permits.Taken = 0;
        Permits.Inherited = 0;
        Permits.HolderLeftSinceReply = false;
        Limits = default;
        IsClosed = false;
        _nextDue = TimeSpan.MaxValue;
    }

    /// <summary>The mode of one holder. One of the readers may be upgradeable.</summary>
    public readonly LockMode ModeOf(Holder holder) =>
        Mode == LockMode.Shared && holder.IsUpgradeable ? LockMode.Upgradeable : Mode;

    /// <summary>Makes a waiter a holder. The holder object of the previous grant is reused.</summary>
    public Holder Admit(Waiter waiter, in Lease lease, FencingToken token, in GrantState grant)
    {
        var holder = _spare ?? new Holder();
        var request = waiter.Request;
        _spare = null;
        holder.Clear();
        holder.Lease = ShareLease ? waiter.IdIn(lease.Id) : lease.Id;
        holder.Token = token;
        holder.Name = request.Holder;
        holder.Scope = request.ReentrancyScope;
        holder.Grant = grant;
        holder.ApiKeyName = request.ApiKeyName;
        holder.TraceId = request.TraceId;
        holder.Silo = request.CallerSilo;
        holder.Ttl = request.Ttl;
        holder.MixesLimits = request.MixesLimits;
        Limits.OnAdmitting(request);
        holder.IsOfThisProcess = request.IsInProcess;
        holder.LossListener = request.LossListener;
        holder.SetHolds(waiter.Id);
        return Add(holder);
    }

    /// <summary>The fencing token for the next holder. Readers share one, and each holder of permits gets its
    /// own.</summary>
    public FencingToken NextToken(ref Lease lease, ref FencingTokenSource tokens, Moment now)
    {
        if (Mode != LockMode.Semaphore)
        {
            return lease.Token;
        }

        if (Permits is { Reserved: null, TokensLeft: 0 })
        {
            lease.Fence = tokens.Next(now).Value;
            return new(lease.Fence);
        }

        Permits.TokensLeft--;
        return new(lease.Fence - Permits.TokensLeft);
    }

    /// <summary>The holders to show, oldest first. The placeholder for unknown holders is shown only if none is
    /// known.</summary>
    public readonly IEnumerable<Holder> OldestFirst() =>
        Known is { Count: > 0 } known ? known.OrderBy(static holder => holder.GrantedAt) : [Unknown!];

    public readonly Holder? Find(LeaseId lease) => Only?.Lease == lease ? Only : _byLease?.GetValueOrDefault(lease);

    public readonly Holder? Find(RequestId request) =>
        Only?.Has(request) == true ? Only : _byRequest?.GetValueOrDefault(request);

    public readonly bool HasScope(ReentrancyScope scope) =>
        !scope.IsNone && (Only?.Scope == scope || (_byLease?.Values.Any(holder => holder.Scope == scope) ?? false));

    /// <summary>Whether the lease has been re-entered, even if the store does not know that yet.</summary>
    public readonly bool HaveReentered(in Lease lease) => lease.IsReentered || Only?.Count > 1;

    /// <summary>Whether a request fits, and no waiter of another process comes first.</summary>
    public readonly bool AreOpenTo(LockRequest request) => !IsClosed && Fits(request);

    /// <summary>Whether a request is compatible with all current holders.</summary>
    public readonly bool Fits(LockRequest request) => request.Mode switch
    {
        LockMode.Shared => Mode == LockMode.Shared,
        LockMode.Upgradeable =>
            Mode == LockMode.Shared && request.Raises.IsNone && KnowsLimitedShares && Permits.Taken == _byLease!.Count,
        LockMode.Semaphore => CountsPermits && Permits.Fits(request),
        _ => false,
    };

    /// <summary>Whether a request is compatible with one holder, ignoring all other holders.</summary>
    /// <param name="own">How many permits the request's caller already holds.</param>
    public readonly bool FitsBeside(Holder holder, LockRequest request, int own) => request.Mode switch
    {
        LockMode.Shared => Mode == LockMode.Shared,
        LockMode.Upgradeable => request.Raises == holder.Lease
            || (Mode == LockMode.Shared && request.Raises.IsNone && !holder.IsUpgradeable),
        LockMode.Semaphore =>
            Mode == LockMode.Semaphore && holder.Lease.Permits + own + request.Permits <= request.Limit,
        _ => false,
    };

    public Holder Add(Holder holder)
    {
        if (_byLease is null)
        {
            Invariant.Require(Only is null);
            return Only = holder;
        }

        _byLease.Add(holder.Lease, holder);
        Permits.Taken += holder.Lease.Permits;
        Limits.OnAdded(holder);
        if (!holder.Request.IsNone)
        {
            _byRequest!.Add(holder.Request, holder);
        }

        NoteDue(holder.Deadline);
        return holder;
    }

    /// <summary>Tells a holder of a shared lease, of which only the id was known, which request it belongs to.
    /// </summary>
    public readonly void AssignRequest(Holder holder, LockRequest request)
    {
        _byRequest!.Remove(holder.Request);
        _byRequest.Add(request.Id, holder);
        holder.SetHolds(request.Id);
        holder.Name = request.Holder;
        holder.Scope = request.ReentrancyScope;
    }

    public void Remove(Holder holder)
    {
        if (_byLease is null)
        {
            Invariant.Require(Only == holder);
            Only = null;
            _spare = holder;
            return;
        }

        Invariant.Require(_byLease.Remove(holder.Lease));
        Permits.Taken -= holder.Lease.Permits;
        Permits.HolderLeftSinceReply = true;
        Limits.OnRemoved(holder);
        _byRequest!.Remove(holder.Request);
    }

    public void NoteDue(TimeSpan due) => _nextDue = Earlier(due, _nextDue);

    /// <summary>Returns the holders that have expired, and recomputes <see cref="NextDue"/>.</summary>
    public List<Holder> Due(TimeSpan now)
    {
        var due = new List<Holder>();
        _nextDue = Unknown?.Deadline > now ? Unknown.Deadline : TimeSpan.MaxValue;
        foreach (var holder in Known)
        {
            if (holder.Deadline <= now)
            {
                due.Add(holder);
            }
            else
            {
                NoteDue(holder.Deadline);
            }
        }

        return due;
    }
}
