namespace LockActors.Engine;

/// <summary>Why a lock without a holder is not granted, and until when: a lock delay, a foreign client, or a lease that
/// the store lost.</summary>
internal struct GrantPause()
{
    /// <summary>Until then the store may refuse for a lease that was released, and lingers. Requests wait for
    /// this even if they wait for nothing else.</summary>
    public TimeSpan InDoubtUntil = LongAgo;

    private int _looks;

    /// <summary>The holders who may still count on a lease that the store lost.</summary>
    private List<Holder>? _lost;

    /// <summary>When the store is asked again for a key that it refused.</summary>
    private TimeSpan _lookAt = LongAgo;

    /// <summary>Until then nothing is granted, whatever the store says.</summary>
    public TimeSpan BarredUntil { get; private set; } = LongAgo;

    public readonly TimeSpan Until => Later(BarredUntil, _lookAt);

    /// <summary>How the key was held when it was refused last; null after a grant.</summary>
    public LockState? Outside { get; private set; }

    public void Extend(TimeSpan until) => BarredUntil = Later(BarredUntil, until);

    public void OnGranted()
    {
        Outside = null;
        _looks = 0;
        _lost = null;
    }

    /// <summary>A foreign client holds the key: look again when the key ends, and now and then before.</summary>
    public void ForOutside(TimeSpan heldFor, LockLimits limits, TimeSpan now)
    {
        Outside = limits.IsOverlong(heldFor) ? LockState.HeldOverlong : LockState.HeldOutside;
        _lookAt = now + Earlier(Backoff.Delay(++_looks) / 2, heldFor) + TimeSpan.FromMilliseconds(1);
    }

    /// <summary>A new request asks the store at once: the last refusal says nothing about now.</summary>
    public void LookNow() => _lookAt = LongAgo;

    public void OnOutsideEnded()
    {
        LookNow();
        _looks = 0;
    }

    /// <summary>The store no longer has a lease whose holders may not know it yet.</summary>
    public void ForLoss(in Holders holders, TimeSpan until, TimeSpan now)
    {
        var told = holders.Known.Where(static holder => holder.WasTold).Append(holders.Unknown).OfType<Holder>();
        _lost = [.. BarredUntil > now ? _lost ?? [] : [], .. told.Select(static holder => holder.Copy())];
        Extend(_lost.Count > 0 ? until : default);
    }

    /// <summary>One of them counts on it no more. Only its request tells which one of a scope speaks.</summary>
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
