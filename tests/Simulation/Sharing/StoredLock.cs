using System.Collections.Immutable;
using LockActors.Actors;
using LockActors.Engine;

namespace LockActors.Simulation.Sharing;

/// <summary>One lock as a single Redis stores it, with the rules of shared-leases.lua and of restoring a lease. It has
/// no wait queue and no epochs. A copy is a snapshot.</summary>
internal sealed record StoredLock
{
    private long _fence;
    private long _token;

    public ImmutableList<Entry> Leases { get; private set; } = [];

    /// <summary>Whether no holder has renewed the shared leases since the store restarted.</summary>
    public bool MayHaveEnded { get; set; }

    private int Permits => Leases.Sum(static each => each.Permits);

    public void Expire(TimeSpan now) => Leases = Leases.RemoveAll(each => each.Until <= now);

    public StoredState Load(TimeSpan now)
    {
        var lease = Leases is not [var first, ..] ? null : new RestoredLease
        {
            Lease = first.Id,
            Token = new(_token),
            TokenBlock = first.Id.IsOfGroup ? 1 : (int)(_fence - _token + 1),
            Request = first.Request,
            MayHaveEnded = MayHaveEnded && first.Id.IsOfGroup,
            Left = first.Until - now,
        };
        return new(true, lease, new(_fence))
        {
            Readers = [.. Leases.Select(static each => each.Id).Where(static id => id.IsOfGroup)],
            Shares = [.. Leases.Select(each => (each.Id, each.Until - now, each.Permits))],
        };
    }

    public StoreReply Place(StoreEffect effect, Node owner, TimeSpan now)
    {
        Leases = Leases.RemoveAll(each => effect.Old.IsNone
            ? each.Id == effect.LastEnded
            : each.Id == effect.Old && each.Until - now <= effect.OldLeftAtMost);
        var others = Leases.RemoveAll(each => each.Id == effect.Lease);
        var supply = new PermitSupply(effect.Limit, 0, others.Sum(static each => each.Permits), others.Count + 1);
        var permits = effect.Lease.IsOfSemaphore ? supply.QuotaFor(effect) : 0;
        var joins = !others.IsEmpty;
        if (joins && (!IsOfSameKind(effect.Lease) || MayHaveEnded || (effect.Lease.IsOfSemaphore && permits == 0)
            || HasUnderAnotherId(effect.Lease)))
        {
            return Refusal(now);
        }

        if (!joins && effect.Token.Value <= _fence)
        {
            return StoreReply.Refused(StoreRefusalKind.FenceTooLow, fence: new(_fence));
        }

        Leases = others.Add(new(effect.Lease, owner, effect.Request, now + effect.Ttl, permits));
        MayHaveEnded = false;
        _token = joins ? _token : effect.Token.Value;
        _fence = !joins ? effect.Fence.Value
            : permits == 0 ? _fence
            : Math.Max(_fence, effect.Token.Value - 1) + effect.CountServedBy(permits);
        return StoreReply.Done with { Joined = new(joins ? _token : 0), Permits = permits, Fence = new(_fence) };
    }

    public StoreReply Extend(StoreEffect effect, Node owner, bool isInGrace, TimeSpan now)
    {
        var own = Find(effect.Lease) ?? Find(effect.Old);
        if (effect.Ttl == TimeSpan.Zero || (own is null && !MakeRoomToRestore(effect, isInGrace)))
        {
            return own is null ? Refusal(now) : StoreReply.Done;
        }

        own ??= new(effect.Lease, owner, effect.Request, now, 0);
        var isRenamed = own.Id != effect.Lease;
        if (isRenamed && own.Until - now > effect.OldLeftAtMost)
        {
            return StoreReply.Refused(StoreRefusalKind.HeldByOther, own.Until - now);
        }

        Leases = Leases.Remove(own);
        var supply = new PermitSupply(effect.Limit, own.Permits, Permits, Leases.Count + 1);
        var permits = isInGrace ? effect.PermitsInUse
            : supply.QuotaFor(effect) is > 0 and var quota ? quota
            : Math.Min(own.Permits, effect.Permits);
        var until = TimeMath.Later(isRenamed && effect.Shortens ? now : own.Until, now + effect.Ttl);
        Leases = Leases.Add(own with { Id = effect.Lease, Until = until, Permits = permits });
        MayHaveEnded = false;
        _token = effect.Token.Value;
        _fence = Math.Max(_fence, effect.Fence.Value) + effect.MoreTokens;
        return StoreReply.Done with
        {
            OthersWait = supply.IsExceededBy(permits),
            Permits = permits,
            Fence = new(permits > 0 ? _fence : 0),
        };
    }

    public StoreReply Remove(StoreEffect effect, TimeSpan now)
    {
        if (Find(effect.Lease) is not { } own || own.Until - now > effect.OldLeftAtMost)
        {
            return Refusal(now);
        }

        Leases = effect.WithOthers ? [] : Leases.Remove(own);
        (_fence, _token) = effect.IsRevoke ? (_fence + 1, 0) : (_fence, _token);
        return StoreReply.Done;
    }

    /// <summary>Drops the leases that ended before a missing one, and returns whether it may be restored.</summary>
    private bool MakeRoomToRestore(StoreEffect effect, bool isInGrace)
    {
        if (_fence < effect.Token.Value && Leases is [var older, ..] && (older.Id.IsOfGroup ? MayHaveEnded : isInGrace))
        {
            Leases = [];
        }

        var isSameGrant = _token == effect.Token.Value;
        var hasRoom = !effect.Lease.IsOfSemaphore
            || (Permits + effect.Permits <= effect.Limit && !HasUnderAnotherId(effect.Lease));
        var fits = hasRoom
            && !Leases.Exists(each => each.Id != effect.LastEnded && each.Id.Service == effect.Lease.Service);
        return Leases.IsEmpty
            ? _fence < effect.Token.Value || (isInGrace && isSameGrant)
            : IsOfSameKind(effect.Lease) && isSameGrant && (isInGrace || fits);
    }

    private bool IsOfSameKind(LeaseId id) =>
        id.IsOfGroup && Leases.TrueForAll(each => each.Id.IsOfGroup && each.Id.IsOfSemaphore == id.IsOfSemaphore);

    private bool HasUnderAnotherId(LeaseId id) => Leases.Exists(each => each.Id != id && each.Id.IsSameGroup(id));

    private Entry? Find(LeaseId id) => Leases.Find(each => each.Id == id);

    private StoreReply Refusal(TimeSpan now) => Leases.IsEmpty
        ? StoreReply.Refused(StoreRefusalKind.Absent, fence: new(_fence))
        : StoreReply.Refused(StoreRefusalKind.HeldByOther, Leases.Max(static each => each.Until) - now, new(_fence));

    internal sealed record Entry(LeaseId Id, Node Owner, RequestId Request, TimeSpan Until, int Permits);
}
