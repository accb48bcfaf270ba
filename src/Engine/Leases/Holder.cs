namespace LockActors.Engine;

/// <summary>One holder of the lock: the only holder of an exclusive lock, a reader, or a holder of permits. A
/// re-entrancy scope that acquires an exclusive lock repeatedly is one holder with several requests.</summary>
/// <remarks>A request is marked as done when its work has finished, and it only keeps the lock until the lease expires
/// (<c>MinHold</c>). No renewal clears that mark, because a renewal may still be in flight when it is set, and another
/// request of the scope may still be working.</remarks>
internal sealed class Holder
{
    public LeaseId Lease;
    public HolderName Name;
    public string? ApiKeyName;
    public string? TraceId;
    public string? Silo;
    public ReentrancyScope Scope;
    public FencingToken Token;
    public TimeSpan GrantedAt;
    public GrantState Grant;

    /// <summary>Whether another call of its request may still be in flight, after a wait or a retry.</summary>
    public bool HasAskedBefore = true;

    /// <summary>Whether it may have more holds than are known, after a restart. It then ends only by expiry, because a
    /// release might not be its last.</summary>
    public bool MayHaveMoreRequests;

    /// <summary>Whether its client calls the actor directly.</summary>
    public bool IsOfThisProcess;

    public ILeaseLossListener? LossListener;

    /// <summary>The TTL that it was last granted.</summary>
    public TimeSpan Ttl;

    /// <summary>The start of the validity in the last reply to this holder.</summary>
    public TimeSpan CountedFrom;
    public TimeSpan ValidFor;

    /// <summary>See <see cref="HolderRecord.Until"/>.</summary>
    public TimeSpan RecordedUntil;

    /// <summary>Whether it is a reader that is recorded in the background (<see cref="ReaderRate"/>), and no journal
    /// lists it yet.</summary>
    public bool IsUnrecorded;

    /// <summary>Whether it holds an exclusive lease and is done, and no store call has carried that mark yet.
    /// </summary>
    public bool HasUnsentDoneMark;

    /// <summary>The semaphore limit that its saved lock named, or 0, if it was resumed as one of the
    /// <see cref="UnknownHolders"/>. Such a holder may have ended before the resume. Null for any other holder.
    /// </summary>
    public int? UnprovenLimit;

    /// <summary>See <see cref="LockRequest.AllowMixedLimits"/>.</summary>
    public bool MixesLimits;

    /// <summary>Whether this machine admitted it, instead of recovering it.</summary>
    public bool IsGrantedHere;

    /// <summary>Whether this machine granted it a TTL within its limits. Any other holder may have got its TTL under
    /// other limits.</summary>
    public bool IsWithinLimits;

    /// <summary>The other locks that it waits for. Null until its client reports any.</summary>
    public WaitForEdges? Awaits;

    private TimeSpan _longestAskedTtl;

    private List<RequestId>? _more;

    /// <summary>The requests whose work is done, and which only keep the lock taken until it expires.</summary>
    private List<RequestId>? _done;

    /// <summary>Its first request. None if an earlier activation granted the hold and the id is unknown.</summary>
    public RequestId Request { get; private set; }

    /// <summary>How many times this holder holds the lock, counting re-entries.</summary>
    public int Count => 1 + (_more?.Count ?? 0);

    public RequestId[] Requests => [Request, .. _more ?? []];

    public RequestId Newest => _more is [.., var last] ? last : Request;

    /// <summary>The requests that are marked as done, or null if there are none.</summary>
    public RequestId[]? DoneRequests => _done is { Count: > 0 } ? [.. _done] : null;

    /// <summary>Whether the work of all its holds has finished, so that the end of the lease does not count as a lost
    /// lock.</summary>
    public bool IsDone => _done?.Count == Count && !MayHaveMoreRequests;

    /// <summary>Whether it may upgrade to the writer. An upgradeable reader counts as two permits, so its lease id
    /// shows this.</summary>
    public bool IsUpgradeable => Lease.Permits > 1;

    /// <summary>Whether this activation or an earlier one has sent the holder a validity.</summary>
    public bool HasValidity => Grant.FullDeadline > TimeSpan.Zero;

    /// <inheritdoc cref="GrantState.Deadline"/>
    public TimeSpan Deadline => Grant.Deadline;

    /// <summary>Creates the holder that the store has recorded for a lease.</summary>
    public static Holder FromLease(in Lease lease, TimeSpan until) => new()
    {
        Lease = lease.Id,
        Name = lease.Holder,
        Scope = lease.Scope,
        Request = lease.Request,
        Token = lease.Token,
        Ttl = lease.Ttl,
        GrantedAt = lease.GrantedAt,
        MayHaveMoreRequests = lease.IsReentered,
        Grant = GrantState.StoredUntil(until),
    };

    /// <summary>Creates a holder of a shared lease from its record.</summary>
    /// <param name="clockOffset">How far this process's clock is ahead of that of the record, at most.</param>
    public static Holder Of(in HolderRecord record, TimeSpan clockOffset, in Lease lease, TimeSpan now)
    {
        var until = record.Until + clockOffset;
        var deadline = Earlier(lease.Deadline, Drift.GrantorDeadline(now, until - now));
        return new()
        {
            Lease = record.Lease,
            Name = record.Name,
            Scope = record.Scope,
            Request = record.Request,
            Token = record.Token.Value > 0 ? record.Token : lease.Token,
            Ttl = record.Ttl,
            GrantedAt = record.GrantedAt + clockOffset,
            RecordedUntil = until,
            MixesLimits = record.MixesLimits,
            Grant = GrantState.ValidUntil(deadline) with { HasShortRecord = record.IsShort },
            _done = record.IsDone ? [record.Request] : null,
        };
    }

    public HolderRecord ToRecord(bool hasPermits) => new(
        Lease, Request, Scope, hasPermits ? Token : default, GrantedAt, RecordedUntil, Ttl, IsDone, Name, MixesLimits);

    public bool Has(RequestId request) =>
        !request.IsNone && (Request == request || (_more?.Contains(request) ?? false));

    public void SetHolds(params ReadOnlySpan<RequestId> requests)
    {
        Request = requests[0];
        _more = requests.Length > 1 ? [.. requests[1..]] : null;
        _done = null;
    }

    /// <summary>Marks one of its requests as done. Any other request is ignored.</summary>
    public void MarkDone(RequestId request)
    {
        if ((request == Request || Has(request)) && _done?.Contains(request) != true)
        {
            (_done ??= []).Add(request);
        }
    }

    /// <summary>Marks the named hold, or the latest, as done.</summary>
    /// <returns>False if it has no such hold, or its validity has run out.</returns>
    public bool TryMarkDone(RequestId? hold, TimeSpan now)
    {
        // As in a release, the lease id alone proves a hold without a scope.
        var named = Scope.IsNone ? null : hold;
        if (HasOverrun(now) || (named is { } request && !Has(request) && !MayHaveMoreRequests))
        {
            return false;
        }

        MarkDone(named ?? Newest);
        return true;
    }

    /// <summary>Whether the holder's validity has run out. The validity of a reader that another activation admitted is
    /// unknown until it renews.</summary>
    public bool HasOverrun(TimeSpan now) =>
        ValidFor > TimeSpan.Zero && now >= Drift.HolderDeadline(CountedFrom, ValidFor);

    /// <summary>For how long the lease must last for this holder: until its validity ends, and for at least its TTL.
    /// </summary>
    public TimeSpan Needs(TimeSpan now) => Later(Grant.FullDeadline - now, Ttl);

    public void AddHold(RequestId request)
    {
        Invariant.Require(!Has(request));
        (_more ??= []).Add(request);
    }

    /// <summary>Removes one of several holds: the named one, or the latest.</summary>
    /// <returns>The removed request, or none if the named one is not a hold.</returns>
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

    /// <summary>Extends the holder's validity. It never shortens it.</summary>
    /// <param name="ttl">The TTL that was requested.</param>
    public void ExtendValidity(TimeSpan ttl, TimeSpan countedFrom, TimeSpan validFor)
    {
        Ttl = ttl;
        if (countedFrom + validFor >= CountedFrom + ValidFor)
        {
            CountedFrom = countedFrom;
            ValidFor = validFor;
        }
    }

    public void LimitValidityTo(TimeSpan end)
    {
        CountedFrom = Earlier(CountedFrom, end);
        ValidFor = Earlier(ValidFor, end - CountedFrom);
    }

    /// <summary>Records the TTL of a call that is being answered. A confirmation has none of its own.</summary>
    /// <returns>The longest TTL that a caller has asked this activation for. Without one, it is that of the
    /// confirmation, which is the time that the lease had left.</returns>
    public TimeSpan NoteAskedTtl(in RenewalRequest call)
    {
        var ttl = call.Confirmation is null ? call.Reentry?.Request.Ttl ?? call.Ttl : TimeSpan.Zero;
        _longestAskedTtl = Later(_longestAskedTtl, ttl);
        return _longestAskedTtl > TimeSpan.Zero ? _longestAskedTtl : call.Ttl;
    }

    /// <summary>Turns a reader into the writer, whose validity starts anew.</summary>
    public void OnUpgraded(FencingToken token, RequestId request)
    {
        Token = token;
        Grant.OnUpgraded();
        HasAskedBefore = true;
        SetHolds(request);
    }

    /// <summary>Makes a copy that is safe to keep. The original is reused for the next grant.</summary>
    public Holder Copy() => (Holder)MemberwiseClone();

    /// <summary>Resets the holder for reuse.</summary>
    public void Clear()
    {
        Name = default;
        Scope = default;
        Awaits = null;
        LossListener = null;
        _more = null;
        _done = null;
        MayHaveMoreRequests = false;
        CountedFrom = default;
        ValidFor = default;
        RecordedUntil = default;
        IsUnrecorded = false;
        HasUnsentDoneMark = false;
        UnprovenLimit = null;
    }
}
