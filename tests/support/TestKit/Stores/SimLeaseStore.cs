using LockActors.Actors;
using LockActors.Engine;

namespace LockActors.TestKit;

/// <summary>What a lease store must do, for one key and without I/O: the five verbs of <see cref="ILeaseStore"/> as
/// plain functions of the store's own time. Leases end by themselves.</summary>
public sealed class SimLeaseStore
{
    private StoreEffect _placed;
    private TimeSpan _until;
    private bool _outside;

    /// <summary>Whether a removal has raised the fencing counter since the last lease was written.</summary>
    private bool _hasRaisedFence;

    /// <summary>The highest fencing token that was stored.</summary>
    public long Fence { get; private set; }

    /// <summary>The last lease that the store had lost, and that an extension restored.</summary>
    public LeaseId LastRestored { get; private set; }

    /// <summary>The lease that is there.</summary>
    public LeaseId LeaseAt(TimeSpan now) => now < _until && !_outside ? _placed.Lease : default;

    public StoreReply Apply(in StoreEffect effect, TimeSpan now) => effect.Verb switch
    {
        StoreVerb.Place => Place(effect, now),
        StoreVerb.Replace => Replace(effect, now),
        StoreVerb.Extend => Extend(effect, now),
        StoreVerb.Remove => Remove(effect, now),
        _ => throw new ArgumentOutOfRangeException(nameof(effect), effect.Verb, "not a change"),
    };

    public StoredState Load(TimeSpan now)
    {
        var lease = LeaseAt(now);
        return new StoredState(IsKnown: true, lease.IsNone ? null : Restored(now), new FencingToken(Fence));
    }

    /// <summary>A client that does not ask the service takes the key, if it is free.</summary>
    public bool TakeFromOutside(TimeSpan ttl, TimeSpan now)
    {
        if (now < _until)
        {
            return false;
        }

        _outside = true;
        _until = now + ttl;
        return true;
    }

    /// <summary>Raises the fencing counter of a free key above a lease's token, as a repeated revoke does.</summary>
    public void BarRestoreOf(FencingToken token, TimeSpan now)
    {
        if (now >= _until && Fence <= token.Value)
        {
            Fence = token.Value + 1;
            _hasRaisedFence = true;
        }
    }

    /// <summary>A replica that gets no further writes.</summary>
    public SimLeaseStore Copy() => (SimLeaseStore)MemberwiseClone();

    /// <summary>The store loses the key; <paramref name="withFence"/>: and everything else.</summary>
    public void LoseData(bool withFence = false)
    {
        _until = TimeSpan.Zero;
        Fence = withFence ? 0 : Fence;
    }

    /// <summary>Applies an extension as one Redis does in a grace period. It also restores a lease that has expired or
    /// was removed, unless the fencing counter shows a later lease, a revoke, or a release by another instance.
    /// </summary>
    public StoreReply ExtendInGracePeriod(in StoreEffect effect, TimeSpan now)
    {
        if (now >= _until && !_hasRaisedFence && _placed.Token < effect.Token && Fence > effect.Token.Value + 1)
        {
            // An earlier lease that was restored from outdated memory has reserved these tokens.
            Fence = 0;
        }

        if (now < _until || _hasRaisedFence || _placed.Token != effect.Token)
        {
            return Extend(effect, now);
        }

        Store(effect, now);
        return StoreReply.Done;
    }

    private StoreReply Place(in StoreEffect effect, TimeSpan now)
    {
        var there = LeaseAt(now);
        if ((there != effect.Lease || _placed.TokenBlock != effect.TokenBlock) && now < _until)
        {
            return Held(now);
        }

        return Put(effect, now);
    }

    private StoreReply Replace(in StoreEffect effect, TimeSpan now)
    {
        if (now >= _until)
        {
            return StoreReply.Refused(StoreRefusalKind.Absent);
        }

        var there = LeaseAt(now);
        var replaceable = (there == effect.Lease && _placed.TokenBlock == effect.TokenBlock)
            || (there == effect.Old && _until - now <= effect.OldLeftAtMost && IsAsLeft(effect));
        return replaceable ? Put(effect, now) : Held(now);
    }

    private StoreReply Held(TimeSpan now) => new(
        StoreOutcome.Refused,
        new(StoreRefusalKind.HeldByOther, _until - now)
        {
            Tag = LeaseAt(now) is { IsOfGroup: true } shared ? new(shared.Service) : default,
        });

    /// <summary>Whether no other activation went on with the lease to take back.</summary>
    private bool IsAsLeft(in StoreEffect effect) => effect.OldEpoch == 0 || effect.OldEpoch == _placed.TokenBlock;

    private StoreReply Put(in StoreEffect effect, TimeSpan now)
    {
        if (effect.Token.Value <= Fence)
        {
            return StoreReply.Refused(StoreRefusalKind.FenceTooLow, fence: new FencingToken(Fence));
        }

        Store(effect, now);
        return StoreReply.Done;
    }

    private void Store(in StoreEffect effect, TimeSpan now)
    {
        _placed = effect;
        _outside = false;
        _hasRaisedFence = false;
        _until = now + effect.Ttl;
        AddTokens(effect);
    }

    private StoreReply Extend(in StoreEffect effect, TimeSpan now)
    {
        if (now >= _until && effect.Ttl > TimeSpan.Zero && Fence < effect.Token.Value && !effect.MustExist)
        {
            LastRestored = effect.Lease;
            return Put(effect, now);
        }

        var there = LeaseAt(now);
        var isTakenOver = !there.IsNone && there == effect.Old
            && (effect.Ttl == TimeSpan.Zero || _until - now <= effect.OldLeftAtMost);
        if (there != effect.Lease && !isTakenOver)
        {
            return Missing(now);
        }

        if (effect is { Ttl.Ticks: 0, Journal: null })
        {
            return StoreReply.Done;
        }

        if (!IsAsLeft(effect) || effect.PredatesRewrite(_placed.Token.Value)
            || effect.Journal?.IsOvertakenBy(there, _placed.Journal?.Version ?? 0) == true)
        {
            return Missing(now);
        }

        if (isTakenOver && Fence > effect.Fence.Value)
        {
            return StoreReply.Refused(StoreRefusalKind.FenceTooLow, fence: new FencingToken(Fence));
        }

        _placed = isTakenOver ? effect : _placed with
        {
            IsReentered = _placed.IsReentered || effect.IsReentered,
            Holder = effect.Holder,
            Journal = effect.Journal,
        };
        AddTokens(effect);

        // An extension that lands late must not shorten a later one.
        _until = now + effect.Ttl > _until ? now + effect.Ttl : _until;
        return StoreReply.Done;
    }

    private void AddTokens(in StoreEffect effect)
    {
        Fence = Math.Max(Fence, effect.Fence.Value) + effect.MoreTokens;
        _placed = _placed with { TokenBlock = (int)Math.Min(Fence - _placed.Token.Value + 1, int.MaxValue) };
    }

    private StoreReply Remove(in StoreEffect effect, TimeSpan now)
    {
        if (LeaseAt(now) != effect.Lease || _until - now > effect.OldLeftAtMost || !IsAsLeft(effect))
        {
            return Missing(now);
        }

        // This tells another instance, which still counts the lease as held, that it did not expire early.
        _hasRaisedFence = effect.MustRaiseFenceIn(_placed.TokenBlock);
        Fence += _hasRaisedFence ? 1 : 0;
        _until = TimeSpan.Zero;
        return StoreReply.Done;
    }

    /// <summary>The refusal names the fencing counter. Without it, a released lease would look like lost data.
    /// </summary>
    private StoreReply Missing(TimeSpan now) => now < _until
        ? StoreReply.Refused(StoreRefusalKind.HeldByOther, heldFor: _until - now, fence: new FencingToken(Fence))
        : StoreReply.Refused(StoreRefusalKind.Absent, fence: new FencingToken(Fence));

    private RestoredLease Restored(TimeSpan now) => new()
    {
        Lease = _placed.Lease,
        Token = _placed.Token,
        TokenBlock = _placed.TokenBlock,
        Holder = _placed.Holder,
        ReentrancyScope = _placed.ReentrancyScope,
        Request = _placed.Request,
        IsReentered = _placed.IsReentered,
        Journal = StoredJournal.Of(_placed.Journal?.ToText(), _placed.Lease),
        Left = _until - now,
    };
}
