namespace LockActors.Engine;

/// <summary>One holder of the lock: the only one of an exclusive lock, or one of several that share it. A re-entrancy
/// scope that takes an exclusive lock again is one holder with several requests.</summary>
internal sealed class Holder
{
    public LeaseId Lease;
    public HolderName Name;
    public string? ApiKeyName;
    public ReentrancyScope Scope;
    public FencingToken Token;
    public TimeSpan GrantedAt;

    /// <summary>The call that was answered with the grant; none once the client has shown that the answer arrived, or
    /// when no call was open.</summary>
    public CallId GrantedTo;

    /// <summary>Whether another call of its request may still be on its way, after a wait or a retry.</summary>
    public bool HasAskedBefore = true;

    /// <summary>Whether it may have more requests than are known, after a restart. Then it ends by its time and not by
    /// a release, which might not be the last.</summary>
    public bool MayHaveMoreRequests;

    /// <summary>Whether its client calls the actor directly.</summary>
    public bool IsOfThisProcess;

    public bool Confirmed = true;

    /// <summary>The time to live that it was given last.</summary>
    public TimeSpan Ttl;

    /// <summary>What it was told last: its time counts from here.</summary>
    public TimeSpan CountedFrom;
    public TimeSpan ValidFor;

    /// <summary>Another request may be granted the lock from here on.</summary>
    public TimeSpan Deadline;

    /// <summary>What <see cref="Deadline"/> becomes when the grant is confirmed.</summary>
    public TimeSpan FullDeadline;

    /// <summary>What it waits for elsewhere; null until it says so.</summary>
    public WaitForEdges? Awaits;

    private List<RequestId>? _more;

    /// <summary>The requests whose work is over, and which only keep the lock taken.</summary>
    private List<RequestId>? _done;

    /// <summary>The first of its requests; none when a machine before this one granted it.</summary>
    public RequestId Request { get; private set; }

    /// <summary>How many requests it has.</summary>
    public int Count => 1 + (_more?.Count ?? 0);

    public RequestId[] Requests => [Request, .. _more ?? []];

    public RequestId Newest => _more is [.., var last] ? last : Request;

    /// <summary>Null when no request is done.</summary>
    public RequestId[]? DoneRequests => _done is { Count: > 0 } ? [.. _done] : null;

    /// <summary>Whether no code works under the lock any more, so that the end of the lease is no loss.</summary>
    public bool IsDone => _done?.Count == Count && !MayHaveMoreRequests;

    /// <summary>Whether it may become the writer. It counts as two, so that its id tells.</summary>
    public bool IsUpgradeable => Lease.Permits > 1;

    /// <summary>Whether it was given any time, here or by a machine before this one.</summary>
    public bool WasTold => FullDeadline > TimeSpan.Zero;

    /// <summary>The holder whom the store names for a lease.</summary>
    public static Holder NamedBy(in Lease lease, TimeSpan until) => new()
    {
        Lease = lease.Id,
        Name = lease.Holder,
        Scope = lease.Scope,
        Request = lease.Request,
        Token = lease.Token,
        Ttl = lease.Ttl,
        GrantedAt = lease.GrantedAt,
        MayHaveMoreRequests = lease.IsReentered,
        Deadline = until,
    };

    public bool Has(RequestId request) =>
        !request.IsNone && (Request == request || (_more?.Contains(request) ?? false));

    public void Hold(params ReadOnlySpan<RequestId> requests)
    {
        Request = requests[0];
        _more = requests.Length > 1 ? [.. requests[1..]] : null;
        _done = null;
    }

    /// <summary>Notes that the work of one of its requests is over. Any other request is ignored.</summary>
    public void MarkDone(RequestId request)
    {
        if ((request == Request || Has(request)) && _done?.Contains(request) != true)
        {
            (_done ??= []).Add(request);
        }
    }

    /// <summary>Whether the validity that it was told is over. That of a reader whom another machine granted the lock
    /// is not known until it renews.</summary>
    public bool HasOverrun(TimeSpan now) =>
        ValidFor > TimeSpan.Zero && now >= Drift.HolderDeadline(CountedFrom, ValidFor);

    public void HoldToo(RequestId request)
    {
        Invariant.Require(!Has(request));
        (_more ??= []).Add(request);
    }

    /// <summary>Takes away the named one of several requests, or the newest one. None when the named one is not
    /// there.</summary>
    public RequestId Drop(RequestId? request)
    {
        var at = request is { } named ? _more!.IndexOf(named) : _more!.Count - 1;
        if (at < 0 && request != Request)
        {
            return default;
        }

        var found = at < 0 ? Request : _more[at];
        Request = at < 0 ? _more[0] : Request;
        _more.RemoveAt(Math.Max(at, 0));
        _done?.Remove(found);
        return found;
    }

    /// <summary>Is told of more time; never of less than before.</summary>
    /// <param name="ttl">The time to live that was asked for.</param>
    /// <param name="countedFrom">From when the time counts.</param>
    /// <param name="validFor">The time.</param>
    /// <param name="deadline">When it is surely over.</param>
    public void GiveTime(TimeSpan ttl, TimeSpan countedFrom, TimeSpan validFor, TimeSpan deadline)
    {
        Ttl = ttl;
        if (countedFrom + validFor >= CountedFrom + ValidFor)
        {
            CountedFrom = countedFrom;
            ValidFor = validFor;
        }

        FullDeadline = Later(deadline, FullDeadline);
    }

    /// <summary>The client has shown that it knows of the grant.</summary>
    public void Confirm()
    {
        GrantedTo = default;
        if (!Confirmed)
        {
            Confirmed = true;
            Deadline = Later(FullDeadline, Deadline);
        }
    }

    /// <summary>One that outlives the next grant, which uses this one again.</summary>
    public Holder Copy() => (Holder)MemberwiseClone();

    /// <summary>Makes it as new, for another grant.</summary>
    public void Clear()
    {
        Name = default;
        Scope = default;
        Awaits = null;
        _more = null;
        _done = null;
        MayHaveMoreRequests = false;
        CountedFrom = default;
        ValidFor = default;
        FullDeadline = default;
    }
}
