namespace LockActors.Engine;

/// <summary>The FIFO wait queue of a lock, with a lookup by request id.</summary>
/// <remarks>A disconnected waiter keeps its position but is skipped, or each abandoned request would delay the next one
/// by the confirm window. Waits need no upper limit, because a silent waiter is removed anyway.</remarks>
internal struct WaiterQueue()
{
    /// <summary>Until this time, new waiters are ordered by when they first asked an earlier activation.</summary>
    public TimeSpan OrderUntil;

    /// <summary>Whether a waiter may belong to a scope that already shares the lock. It saves a search of the queue in
    /// each command.</summary>
    public bool MayHaveNested;

    /// <summary>Created for the first waiter, because most keys never have one.</summary>
    private Dictionary<RequestId, Waiter>? _byRequest;
    private Waiter? _last;
    private int _tryCount;
    private int _extraCount;
    private int _settlingCount;
    private ClientBacklogs? _backlogs;

    public Waiter? First { get; private set; }

    /// <summary>The number of the request that arrived last.</summary>
    public long LastNumber { get; private set; }

    public readonly int Count => _byRequest?.Count ?? 0;

    /// <summary>The number of requests that are not try-acquires.</summary>
    public readonly int WaitingCount => Count - _tryCount;

    /// <summary>Whether any waiter <see cref="Waiter.IsSettling"/>.</summary>
    public readonly bool HasSettling => _settlingCount > 0;

    /// <summary>How many further callers wait inside the clients of the queued requests.</summary>
    public readonly int Backlog => _backlogs?.Total ?? 0;

    /// <summary>A lower bound of the next deadline of any waiter, so that a poll need not search the queue.</summary>
    public TimeSpan NextDue { get; private set; } = TimeSpan.MaxValue;

    /// <summary>The first waiter that is connected. If there is none, the lock stays free for the first that calls
    /// again.</summary>
    public readonly Waiter? FirstAlive => Find(static waiter => !waiter.IsDisconnected);

    /// <summary>The first request that is not a try-acquire, or null.</summary>
    public readonly Waiter? FirstThatWaits => Find(static waiter => !waiter.NoWait);

    /// <summary>Enumerates the waiters in order. The current one may be removed during the enumeration.</summary>
    public readonly IEnumerable<Waiter> All => First is null ? [] : From(First);

    /// <summary>Enumerates the try-acquires, which wait only for the lease store. The current one may be removed during
    /// the enumeration.</summary>
    public readonly IEnumerable<Waiter> Tries => _tryCount == 0 ? [] : All.Where(static waiter => waiter.NoWait);

    public readonly Waiter? Find(RequestId request) => _byRequest?.GetValueOrDefault(request);

    public readonly Waiter? Find(Predicate<Waiter> matches) => Find(matches, static (waiter, test) => test(waiter));

    /// <summary>Whether the queue can take a request. A request with <see cref="LockRequest.IsExtra"/> is queued only
    /// if there is spare room. It does not count against the limit for ordinary requests, which have nowhere else to
    /// wait.</summary>
    public readonly bool HasRoomFor(LockRequest request, int maxWaiters) =>
        (request.IsExtra ? Count : Count - _extraCount) < maxWaiters;

    /// <summary>Whether a waiter excludes a later request.</summary>
    public readonly bool Precludes(LockRequest later) =>
        Find(later, static (waiter, request) => waiter.Precludes(request)) is not null;

    /// <summary>Whether a later request may hold the lock together with all waiters. Each of them takes at least one
    /// permit of a semaphore.</summary>
    public readonly bool CanAllHoldWith(LockRequest later, int takenPermits) => later.Mode switch
    {
        LockMode.Shared => !Precludes(later),
        LockMode.Semaphore => !Precludes(later) && takenPermits + Count + later.Permits <= later.Limit,
        _ => Count == 0,
    };

    /// <summary>Assigns a new request its sort key. Upgrades come first.</summary>
    public Waiter Number(Waiter waiter, TimeSpan now)
    {
        var arrival = OrderUntil > now ? waiter.Since : now;
        waiter.Order = waiter.IsUpgrade ? LongAgo : arrival;
        waiter.Number = ++LastNumber;
        return waiter;
    }

    /// <summary>Applies what a later call of a waiter reports: that it has waited longer than was known, which moves it
    /// forward, and the backlog of its client.</summary>
    public void OnPolled(Waiter waiter, LockRequest request, TimeSpan now)
    {
        var since = now - Waiter.WaitedOf(request);
        if (OrderUntil > now && since < waiter.Since && !waiter.NoWait)
        {
            Remove(waiter);
            waiter.Since = since;
            waiter.Order = since;
            Add(waiter);
        }

        if (request.Backlog is { } backlog)
        {
            _backlogs?.OnPolled(backlog);
        }
    }

    /// <summary>Extends the liveness windows after a pause of this process, during which it could not receive polls.
    /// Each waiter gets one extension for each poll, or an overloaded process would keep dead waiters for
    /// ever.</summary>
    public readonly void ExtendLiveness(TimeSpan until)
    {
        foreach (var waiter in All.Where(static waiter => waiter.Call.IsNone && !waiter.WasTimeoutExtended))
        {
            waiter.WasTimeoutExtended = true;
            waiter.LiveUntil = until;
        }
    }

    /// <summary>After an unconfirmed grant has expired, skips the waiters that were silent for just as long. Each of
    /// them would delay the queue by another confirm window.</summary>
    public readonly void SkipSilent(TimeSpan liveUntil)
    {
        foreach (var waiter in All)
        {
            waiter.IsDisconnected |= waiter.Call.IsNone && waiter.LiveUntil <= liveUntil;
        }
    }

    /// <summary>Inserts a new or returning waiter at its position.</summary>
    public void Add(Waiter waiter)
    {
        (_byRequest ??= []).Add(waiter.Id, waiter);
        _tryCount += waiter.NoWait ? 1 : 0;
        _extraCount += waiter.Request.IsExtra ? 1 : 0;
        _settlingCount += waiter.IsSettling ? 1 : 0;
        if (waiter.Request.Backlog is { } backlog)
        {
            (_backlogs ??= new()).OnQueued(backlog);
        }

        // Usually a new waiter belongs at the end, and one whose write failed at the head.
        var before = First is not null && waiter.AskedBefore(First) ? null : _last;
        while (before is not null && waiter.AskedBefore(before))
        {
            before = before.Previous;
        }

        waiter.Previous = before;
        waiter.Next = before is null ? First : before.Next;
        Link(waiter.Previous, waiter);
        Link(waiter, waiter.Next);
    }

    public void Remove(Waiter waiter)
    {
        Invariant.Require(_byRequest is not null && _byRequest.Remove(waiter.Id));
        _tryCount -= waiter.NoWait ? 1 : 0;
        _extraCount -= waiter.Request.IsExtra ? 1 : 0;
        _settlingCount -= waiter.IsSettling ? 1 : 0;
        if (waiter.Request.Backlog is { } backlog)
        {
            _backlogs!.OnDequeued(backlog);
        }

        Link(waiter.Previous, waiter.Next);
        waiter.Previous = null;
        waiter.Next = null;
        if (Count == 0)
        {
            NextDue = TimeSpan.MaxValue;
        }
    }

    /// <inheritdoc cref="Waiter.EndSettling"/>
    public void EndSettling(Waiter waiter)
    {
        _settlingCount--;
        waiter.EndSettling();
        NoteDue(waiter);
    }

    public void NoteDue(Waiter waiter) => NextDue = Earlier(NextDue, waiter.Due);

    /// <summary>Recomputes <see cref="NextDue"/>.</summary>
    public void RefreshDue()
    {
        NextDue = TimeSpan.MaxValue;
        for (var waiter = First; waiter is not null; waiter = waiter.Next)
        {
            NoteDue(waiter);
        }
    }

    /// <summary>The position of a waiter in the queue, starting at 1.</summary>
    public static int PositionOf(Waiter waiter)
    {
        var position = 1;
        for (var other = waiter.Previous; other is not null; other = other.Previous)
        {
            position++;
        }

        return position;
    }

    private static IEnumerable<Waiter> From(Waiter? next)
    {
        while (next is { } waiter)
        {
            next = waiter.Next;
            yield return waiter;
        }
    }

    /// <summary>The first waiter that matches. The argument spares the caller a closure.</summary>
    private readonly Waiter? Find<T>(T argument, Func<Waiter, T, bool> matches)
    {
        var waiter = First;
        while (waiter is not null && !matches(waiter, argument))
        {
            waiter = waiter.Next;
        }

        return waiter;
    }

    /// <summary>Links two waiters as neighbours. Null stands for an end of the queue.</summary>
    private void Link(Waiter? before, Waiter? behind)
    {
        if (before is null)
        {
            First = behind;
        }
        else
        {
            before.Next = behind;
        }

        if (behind is null)
        {
            _last = before;
        }
        else
        {
            behind.Previous = before;
        }
    }
}
