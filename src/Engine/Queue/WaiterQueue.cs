namespace LockActors.Engine;

/// <summary>The waiters in the order in which they asked, found by request id.</summary>
internal struct WaiterQueue()
{
    /// <summary>Until then new waiters are put in the order in which they first asked, at a machine before this
    /// one.</summary>
    public TimeSpan OrderUntil;

    /// <summary>Made for the first waiter: most keys never have one.</summary>
    private Dictionary<RequestId, Waiter>? _byRequest;
    private Waiter? _last;
    private int _tryCount;

    public Waiter? First { get; private set; }

    /// <summary>The number of the request that arrived last.</summary>
    public long LastNumber { get; private set; }

    public readonly int Count => _byRequest?.Count ?? 0;

    /// <summary>Nothing is due before this; it may be early, never late, so that a poll need not search the
    /// queue.</summary>
    public TimeSpan NextDue { get; private set; } = TimeSpan.MaxValue;

    /// <summary>The first one that shows life. Where none does, the lock stays free for the first that does.</summary>
    public readonly Waiter? FirstAlive => Find(static waiter => !waiter.IsGone);

    /// <summary>Null where all ask without a wait.</summary>
    public readonly Waiter? FirstThatWaits => Find(static waiter => !waiter.NoWait);

    /// <summary>All of them in their order. The current one may leave meanwhile.</summary>
    public readonly IEnumerable<Waiter> All => First is null ? [] : From(First);

    /// <summary>The requests that wait only for an answer of the lease store. The current one may leave meanwhile.
    /// </summary>
    public readonly IEnumerable<Waiter> Tries => _tryCount == 0 ? [] : All.Where(static waiter => waiter.NoWait);

    public readonly Waiter? Find(RequestId request) => _byRequest?.GetValueOrDefault(request);

    public readonly Waiter? Find(Predicate<Waiter> matches) => Find(matches, static (waiter, test) => test(waiter));

    /// <summary>Whether a waiter excludes a later request.</summary>
    public readonly bool Precludes(LockRequest later) =>
        Find(later, static (waiter, request) => waiter.Precludes(request)) is not null;

    /// <summary>Gives a new request its place, should it have to wait. Upgrades come first.</summary>
    public Waiter Number(Waiter waiter, TimeSpan now)
    {
        var arrival = OrderUntil > now ? waiter.Since : now;
        waiter.Order = waiter.IsUpgrade ? LongAgo : arrival;
        waiter.Number = ++LastNumber;
        return waiter;
    }

    /// <summary>A request that was long on its way says later how long it has waited in truth.</summary>
    public void Reorder(Waiter waiter, LockRequest request, TimeSpan now)
    {
        var since = now - Waiter.WaitedOf(request);
        if (OrderUntil > now && since < waiter.Since && !waiter.NoWait)
        {
            Remove(waiter);
            waiter.Since = waiter.Order = since;
            Add(waiter);
        }
    }

    /// <summary>While this process stood still, polls could not be heard: that silence is not the waiters' fault. Once
    /// for each poll, or a process that is always late would keep the dead for ever.</summary>
    public readonly void ExtendLiveness(TimeSpan until)
    {
        foreach (var waiter in All.Where(static waiter => waiter.Call.IsNone && !waiter.WasExtended))
        {
            waiter.WasExtended = true;
            waiter.LiveUntil = until;
        }
    }

    /// <summary>A grant lapsed that no client confirmed. Waiters that were as silent as its client meanwhile would cost
    /// the next ones as much again.</summary>
    public readonly void SkipSilent(TimeSpan liveUntil)
    {
        foreach (var waiter in All)
        {
            waiter.IsGone |= waiter.Call.IsNone && waiter.LiveUntil <= liveUntil;
        }
    }

    /// <summary>Puts a waiter where it belongs, whether it is new or comes back.</summary>
    public void Add(Waiter waiter)
    {
        (_byRequest ??= []).Add(waiter.Id, waiter);
        _tryCount += waiter.NoWait ? 1 : 0;

        // New ones belong at the end, and one whose lease was not placed at the beginning.
        var before = First is not null && waiter.AskedBefore(First) ? null : _last;
        while (before is not null && waiter.AskedBefore(before))
        {
            before = before.Before;
        }

        waiter.Before = before;
        waiter.Behind = before is null ? First : before.Behind;
        Link(waiter.Before, waiter);
        Link(waiter, waiter.Behind);
    }

    public void Remove(Waiter waiter)
    {
        Invariant.Require(_byRequest is not null && _byRequest.Remove(waiter.Id));
        _tryCount -= waiter.NoWait ? 1 : 0;
        Link(waiter.Before, waiter.Behind);
        waiter.Before = waiter.Behind = null;
        if (Count == 0)
        {
            NextDue = TimeSpan.MaxValue;
        }
    }

    public void NoteDue(Waiter waiter) => NextDue = Earlier(NextDue, waiter.Due);

    /// <summary>Finds out when something is really due next.</summary>
    public void RefreshDue()
    {
        NextDue = TimeSpan.MaxValue;
        for (var waiter = First; waiter is not null; waiter = waiter.Behind)
        {
            NoteDue(waiter);
        }
    }

    /// <summary>The place of a waiter, 1 for the next.</summary>
    public static int PositionOf(Waiter waiter)
    {
        var position = 1;
        for (var other = waiter.Before; other is not null; other = other.Before)
        {
            position++;
        }

        return position;
    }

    private static IEnumerable<Waiter> From(Waiter? next)
    {
        while (next is { } waiter)
        {
            next = waiter.Behind;
            yield return waiter;
        }
    }

    /// <summary>The first waiter that matches. The argument spares the caller a closure.</summary>
    private readonly Waiter? Find<T>(T argument, Func<Waiter, T, bool> matches)
    {
        var waiter = First;
        while (waiter is not null && !matches(waiter, argument))
        {
            waiter = waiter.Behind;
        }

        return waiter;
    }

    /// <summary>Makes two waiters neighbours; null is the end of the queue.</summary>
    private void Link(Waiter? before, Waiter? behind)
    {
        if (before is null)
        {
            First = behind;
        }
        else
        {
            before.Behind = behind;
        }

        if (behind is null)
        {
            _last = before;
        }
        else
        {
            behind.Before = before;
        }
    }
}
