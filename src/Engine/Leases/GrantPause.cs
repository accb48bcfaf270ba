namespace LockActors.Engine;

/// <summary>Why a lock without a holder here is not granted, and until when: a lock delay, a holder in another process
/// or library, or a lease that the store lost.</summary>
internal struct GrantPause()
{
    /// <summary>When to write the next grant after a refusal that a released lease may have caused, which another
    /// process has yet to remove. Even try-acquires wait until then.</summary>
    public TimeSpan InDoubtUntil = LongAgo;

    private int _polls;

    /// <summary>The holders that may still rely on a lease that the store lost.</summary>
    private List<Holder>? _lost;

    /// <summary>When to poll the store again after a refusal.</summary>
    private TimeSpan _pollAt = LongAgo;

    /// <summary>Until this time nothing is granted, whatever the store says.</summary>
    public TimeSpan BarredUntil { get; private set; } = LongAgo;

    public readonly TimeSpan Until => Later(BarredUntil, _pollAt);

    /// <summary>The state of the key at the last refusal, or null after a grant.</summary>
    public LockState? Outside { get; private set; }

    public void Extend(TimeSpan until) => BarredUntil = Later(BarredUntil, until);

    public void OnGranted()
    {
        Outside = null;
        _polls = 0;
        _lost = null;
    }

    /// <summary>Pauses grants, because another process or a third-party client holds the lock. The store is polled with
    /// backoff, and when the holder's key expires.</summary>
    public void PauseForOutsideHolder(TimeSpan heldFor, LockLimits limits, TimeSpan now)
    {
        Outside = limits.IsOverlong(heldFor) ? LockState.HeldOverlong : LockState.HeldOutside;
        _pollAt = now + Earlier(Backoff.Delay(++_polls) / 2, heldFor) + TimeSpan.FromMilliseconds(1);
    }

    /// <summary>Lets a new request poll the store at once, because the last refusal may be out of date.</summary>
    public void PollNow() => _pollAt = LongAgo;

    public void OnOutsideEnded()
    {
        PollNow();
        _polls = 0;
    }

    /// <summary>Pauses grants after the store has lost a lease, because its holders may still rely on it.</summary>
    public void PauseForLostLease(in Holders holders, TimeSpan until, TimeSpan now)
    {
        var told = holders.Known.Where(static holder => holder.HasValidity).Append(holders.Unknown).OfType<Holder>();
        _lost = [.. BarredUntil > now ? _lost ?? [] : [], .. told.Select(static holder => holder.Copy())];
        Extend(_lost.Count > 0 ? until : default);
    }

    public readonly bool IsForLoss(TimeSpan now) => BarredUntil > now && _lost is [_, ..];

    /// <summary>Whether a stored lease is older than the one that was lost. Such a lease has ended, and a standby has
    /// restored it from outdated memory. The semaphore lease that the holder belongs to does not count, because a
    /// holder of permits has a higher token than its own lease.</summary>
    public readonly bool PrecedesLoss(RestoredLease found, TimeSpan now) =>
        IsForLoss(now) && _lost is [var holder, ..] && holder.Token > found.Token
        && !(found.Lease.IsOfSemaphore && holder.Lease.IsIn(found.Lease));

    /// <summary>Ends the pause when the last holder of the lost lease has released it. Within a scope, the request id
    /// identifies the hold.</summary>
    public void OnReleased(LeaseId lease, RequestId? hold, TimeSpan now)
    {
        if (_lost?.Find(each => each.Lease == lease) is not { MayHaveMoreRequests: false } holder
            || lease.IsOfGroup || !(hold is { } named ? holder.Has(named) : holder.Scope.IsNone))
        {
            return;
        }

        if (holder.Count > 1)
        {
            holder.Drop(hold);
        }
        else if (_lost.Remove(holder) && _lost.Count == 0)
        {
            _lost = null;
            BarredUntil = now;
        }
    }
}
