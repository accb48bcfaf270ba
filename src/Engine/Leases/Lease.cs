namespace LockActors.Engine;

/// <summary>The lease as it is in the store: one lease for all holders of the lock. It is a struct, so that a grant
/// allocates nothing.</summary>
internal struct Lease
{
    public LeaseId Id;

    /// <summary>The lease's previous id, which the store uses until this process first extends the lease. Another
    /// process that uses the old id is refused after that, so only one process changes the holders.</summary>
    public LeaseId Former;

    /// <summary>Whether the extension that replaces <see cref="Former"/> may shorten the lease.</summary>
    public bool IsShortening;

    public FencingToken Token;
    public int TokenBlock;
    public Epoch Epoch;

    /// <summary>The highest fencing token that has been issued under the lease.</summary>
    public long Fence;

    /// <summary>The highest fencing counter that this machine has read or may have written. Only another activation
    /// raises it further.</summary>
    public long StoredFence;

    /// <summary>Null unless an extension has failed since the last successful one.</summary>
    public UncertainFence? UncertainFence;

    public TimeSpan Ttl;
    public TimeSpan GrantedAt;

    /// <summary>A time before the store was called, from which the TTL counts.</summary>
    public TimeSpan CountedFrom;

    /// <summary>Until when this machine's last write keeps the lease. A load may show more time than other processes
    /// allow it, if the store counts a TTL from when each process first sees the lease.</summary>
    public TimeSpan WrittenUntil;

    /// <summary>When the lease has certainly expired in the store.</summary>
    public TimeSpan Deadline;

    /// <summary>When the lease has expired at the latest, if the store has applied an extension whose outcome is
    /// unknown here.</summary>
    public TimeSpan MayLastUntil;

    /// <summary>The latest expiry that the store has shown, counted from its reply, or zero. <see cref="Ttl"/> counts
    /// from before the call, so after a slow load it is less than another activation may have promised.</summary>
    public TimeSpan FoundUntil;

    /// <summary>Until when its holders were valid before it was loaded, or null. The store may have shown an earlier
    /// expiry, if a replica has missed the last renewal.</summary>
    public TimeSpan? PromisedUntil;

    /// <summary>The holder that the store records for recovery. Of several holders it is the first.</summary>
    public HolderName Holder;
    public ReentrancyScope Scope;
    public RequestId Request;

    /// <summary>Whether the store knows that the lease has been re-entered.</summary>
    public bool IsReentered;

    /// <summary>The permits that the store counted for an adopted lease, or 0 if that is unknown.</summary>
    public int FoundPermits;

    /// <summary>When the store was last asked whether it still has the lease.</summary>
    public TimeSpan VerifiedAt;

    /// <summary>Creates the lease that the store has just accepted.</summary>
    /// <param name="isPrivate">Whether its client is in this process.</param>
    public Lease(in StoreEffect placed, bool isPrivate, TimeSpan askedAt, TimeSpan now)
    {
        Knowledge = new(isPrivate ? LeaseState.Private : LeaseState.Granted);
        Id = placed.Lease;
        Holder = placed.Holder;
        Request = placed.Request;
        Token = placed.Token;
        TokenBlock = Id.IsOfGroup ? 1 : placed.TokenBlock;
        Fence = StoredFence = placed.Fence.Value;
        Scope = Id.IsOfGroup ? default : placed.ReentrancyScope;
        Epoch = Epoch.Of(Id, placed.TokenBlock);
        Ttl = placed.Ttl;
        GrantedAt = now;
        CountedFrom = askedAt;
        WrittenUntil = askedAt + placed.Ttl;
        Deadline = Drift.GrantorDeadline(now, placed.Ttl);
    }

    /// <summary>Creates a lease that was found in the store. It keeps all of its time, even more than this process
    /// ever grants, because its holders may have been promised that under a larger <c>MaxTtl</c>.</summary>
    public Lease(RestoredLease found, FencingToken fence, LockLimits limits, TimeSpan askedAt, Moment now)
    {
        Id = found.Lease;
        Holder = found.Holder;
        Scope = found.ReentrancyScope;
        Request = found.Request;
        Token = found.Token;
        IsReentered = found.IsReentered;
        FoundPermits = found.MayHaveEnded ? 0 : found.Permits;
        Knowledge = new(LeaseState.Recovered);
        TokenBlock = Id.IsOfGroup ? 1 : found.TokenBlock;
        Epoch = Epoch.Of(found);
        Fence = StoredFence = Math.Max(Id.IsOfGroup ? fence.Value : 0, Token.Value + found.TokenBlock - 1);
        Ttl = limits.IsOverlong(found.Left) ? Earlier(found.Left, LockLimits.HighestTtl) : found.Left;
        CountedFrom = askedAt;
        GrantedAt = now.Monotonic - FencingTokenSource.AgeOf(Token, now);
        Deadline = Drift.GrantorDeadline(now.Monotonic, Ttl);
        FoundUntil = now.Monotonic + Ttl;
        if (found.MayHaveEnded)
        {
            On(LeaseEvent.MayHaveEnded);
        }
    }

    /// <summary>Stands for the lease of a key that has not been read from the store.</summary>
    public static Lease Unloaded => new() { Knowledge = new(LeaseState.Unloaded) };

    public LeaseKnowledge Knowledge { readonly get; private set; }

    public readonly LeaseState State => Knowledge.State;

    /// <inheritdoc cref="LeaseKnowledge.MayBeLost"/>
    public readonly bool MayBeLost => Knowledge.MayBeLost;

    public readonly bool IsHeld => !Id.IsNone;

    /// <summary>When it has expired in the store, even if a failed extension has taken effect.</summary>
    public readonly TimeSpan LatestExpiry => Later(Deadline, MayLastUntil);

    /// <summary>Whether another activation wrote it last, and this one has not extended it since. A confirmation must
    /// then be written to the store, because another activation may still count the grant as unconfirmed.</summary>
    public readonly bool IsUnclaimed => State is LeaseState.Recovered or LeaseState.Inherited;

    /// <summary>Whether this machine writes the lease again after a data loss.</summary>
    public readonly bool IsRestoredHere => IsHeld && (State != LeaseState.Recovered || Knowledge.HasSentClaim);

    /// <summary>Whether all holders were loaded, but another activation may still change them. The extension that
    /// claims the lease fails if it has.</summary>
    public readonly bool AwaitsClaim => Knowledge.HasLoadedHolders && IsUnclaimed;

    /// <summary>Whether this machine granted it, and has seen no change by another activation. Any other lease may last
    /// longer than this process's limits allow.</summary>
    public readonly bool IsGrantedHere => State is LeaseState.Granted or LeaseState.Private;

    /// <summary>Whether only the store has told of its holders, and no activation that has served them.</summary>
    public readonly bool IsKnownOnlyFromStore => !IsGrantedHere && !Knowledge.HasMigratedHolders;

    /// <summary>Whether this machine has granted all holders of a shared lease, or has loaded them.</summary>
    public readonly bool KnowsAllHolders => IsGrantedHere || Knowledge.HasLoadedHolders;

    /// <summary>Whether a failed extension may have prolonged this shared lease. No other activation can have done so,
    /// because it would have changed the id.</summary>
    public readonly bool MayBeProlongedOnlyHere => Id.IsOfGroup && KnowsAllHolders && MayLastUntil > Deadline;

    /// <summary>Whether the store may still have the lease under its <see cref="Former"/> id.</summary>
    public readonly bool IsBeingRenamed => !Former.IsNone;

    public readonly bool MayBeJoined => IsHeld && !Knowledge.IsClosed;

    /// <summary>See <see cref="StoreEffect.UnsharedEpoch"/>.</summary>
    public readonly Epoch UnsharedEpoch => this switch
    {
        { State: LeaseState.Private } or { Epoch.Exists: false } => Epoch.None,
        { IsGrantedHere: false } => Epoch.Unmatched,
        _ => Epoch,
    };

    /// <summary>Whether the next extension needs the <see cref="ClaimMargin"/>. The claim of a shared lease shows in
    /// its new id, and a re-entered lease is confirmed. Two activations can claim those in turn, and the margins would
    /// add up.</summary>
    private readonly bool NeedsClaimMargin => IsUnclaimed && !Id.IsOfGroup && !IsReentered;

    /// <summary>Whether the store may have the lease under the given id.</summary>
    public readonly bool IsStoredAs(LeaseId id) => IsHeld && (id == Id || id == Former);

    /// <summary>Whether a stored lease is an upgrade that this machine has undone, so that a data loss has brought it
    /// back. Any later upgrade has a higher token.</summary>
    public readonly bool HasUndone(RestoredLease found) =>
        IsRestoredHere && found.Lease != Former && found.IsUpgradeOf(Id) && found.Token.Value <= Fence;

    /// <summary>Gives a stored read lock this lease's token, if it is an earlier write of this lease that a standby has
    /// restored. The readers that were granted here share that token.</summary>
    public readonly RestoredLease WithTokenOfReaders(RestoredLease found) =>
        found.Mode == LockMode.Shared && Id.IsSameGroup(found.Lease) && found.Token < Token
            ? found with { Token = Token }
            : found;

    /// <summary>Whether a token is the lease's own, or one that its client issues in a local hand-off.</summary>
    public readonly bool HasToken(FencingToken token) => token >= Token && token.Value - Token.Value < TokenBlock;

    /// <summary>Whether enough of the lease is left to serve a holder without a store call. A pending restore may
    /// count time that the store has never had.</summary>
    public readonly bool NearlyCovers(TimeSpan ttl, TimeSpan now) =>
        !IsBeingRenamed && (IsGrantedHere || !MayBeLost) && Left(now) >= ttl * 2 / 3;

    public readonly TimeSpan Left(TimeSpan now) => CountedFrom + Ttl - now;

    /// <summary>Whether the lease may have expired in the store, whose clock may be faster.</summary>
    public readonly bool HasRunOut(TimeSpan now) => Left(now) <= Drift.Of(Ttl);

    /// <summary>Creates the change that writes a waiter's lease, replacing a stale lease if there is one.</summary>
    public static StoreEffect Write(
        Waiter waiter, FencingToken token, in StaleLeases.Entry old, in StaleLeases.Entry returned, LockLimits limits,
        TimeSpan now) => new()
        {
            Verb = old.Lease.IsNone || old.Lease == waiter.Lease ? StoreVerb.Place : StoreVerb.Replace,
            Lease = waiter.Lease,
            Old = old.Lease,
            OldLeftAtMost = (old.Lease.IsNone ? returned : old).LeftAtMost(now),
            OldEpoch = old.Epoch.Tokens,
            KnownHolds = old.KnownHolds,
            LastEnded = returned.Lease,
            Token = token,
            TokenBlock = waiter.Block,
            Ttl = waiter.MayCache ? Earlier(waiter.Request.Ttl, CachedLease.Ttl) : waiter.Request.Ttl,
            Limit = waiter.Request.Limit,
            MixesLimits = waiter.Request.MixesLimits,
            Permits = waiter.Request.Permits,
            Longest = limits.Longest(),
            Holder = waiter.Request.Holder,
            ReentrancyScope = waiter.Request.ReentrancyScope,
            Request = waiter.Id,
            WaitedFor = waiter.WaitedInStore(now),
        };

    /// <summary>Creates an extension by zero, which checks that the lease exists and changes nothing.</summary>
    public readonly StoreEffect Verification() => new()
    {
        Verb = StoreVerb.Extend,
        Lease = Id,
        Old = Former,
        Token = Token,
        TokenBlock = TokenBlock,
        Holder = Holder,
        ReentrancyScope = Scope,
        Request = Request,
        IsReentered = IsReentered,
    };

    /// <summary>Creates one extension that serves all pending renewals, and keeps the time that is left.</summary>
    /// <param name="isDone">Whether its holder is done, so that a claim protects no work and needs no
    /// <see cref="ClaimMargin"/>.</param>
    public readonly StoreEffect Extension(
        ReadOnlySpan<RenewalRequest> wanted, bool takesTokens, bool isDone, LockLimits limits, Moment now)
    {
        var ttl = Later(TimeSpan.FromMilliseconds(1), Left(now.Monotonic));
        foreach (var each in wanted)
        {
            ttl = Later(ttl, each.Ttl);
        }

        var longest = Later(limits.Longest(), Deadline - now.Monotonic);
        var epochTokens = IsUnclaimed && Epoch.Exists ? Epoch.Step : 0;

        // A claim raises the fencing counter, which shows the previous activation that its lease did not expire early.
        var fence = IsUnclaimed && Id.IsOfGroup ? Fence + Epoch.StepOfSharedClaim : Fence;
        return Verification() with
        {
            Shortens = IsShortening,
            IsGrantedExclusive = IsGrantedHere && !Id.IsOfGroup,

            // A shortening replaces this process's own id, so any extra time is from one of its own failed extensions.
            // A claim is guarded by the version of the journal.
            OldLeftAtMost = IsShortening || AwaitsClaim ? longest
                : Former.IsNone ? default
                : Deadline - now.Monotonic,
            Fence = new(takesTokens ? Math.Max(fence, now.UnixMicroseconds) : fence),
            MoreTokens = takesTokens ? Permits.TokensAtOnce : epochTokens,
            Ttl = NeedsClaimMargin && !isDone ? ClaimMargin.AddTo(ttl, limits) : ttl,

            // The store shortens a lease that lasts longer. By then a shared lease has this process's id.
            Longest = IsGrantedHere || Id.IsOfGroup ? longest : default,
        };
    }

    public void On(LeaseEvent change) => Knowledge = Knowledge.After(change);

    /// <summary>Lets the next extension give a shared lease a new id, and a TTL that may be shorter. The store shortens
    /// a lease only while it changes the id, so a call that arrives late cannot undo a later extension.</summary>
    public void BeginRenaming(TimeSpan ttl, Moment now)
    {
        Former = Id;
        Id = Id.OfNextProcess((ushort)now.UnixMicroseconds);
        IsShortening = true;
        FoundUntil = default;
        LimitTo(ttl, now.Monotonic);
    }

    /// <summary>Prepares the restore, which must cover the time that other activations have promised.</summary>
    public void OnDataLost(TimeSpan now)
    {
        On(LeaseEvent.DataLost);
        KeepAtLeast(FoundUntil - now, now);
    }

    /// <summary>Makes this activation the restorer of a shared lease that it has just loaded, and that may lack the
    /// holders which it knew. No holder is served from the added time before a claim has written it.</summary>
    /// <param name="left">How much longer those holders may rely on the lease.</param>
    public void OnRestoredElsewhere(TimeSpan left, TimeSpan now)
    {
        On(LeaseEvent.RestoredElsewhere);
        FoundPermits = 0;
        KeepAtLeast(left, now);
    }

    /// <summary>Raises the lease's remaining time to at least the given time for the next write, because the loaded
    /// lease may lack a renewal.</summary>
    public void KeepAtLeast(TimeSpan left, TimeSpan now)
    {
        Ttl = Later(Ttl, now + left - CountedFrom);
        Deadline = Later(Deadline, now + left);
    }

    /// <summary>Limits the remaining time that this machine relies on to the given TTL, because a write in flight may
    /// shorten the lease to that.</summary>
    public void LimitTo(TimeSpan ttl, TimeSpan now) => Ttl = Earlier(Ttl, now + ttl - CountedFrom);

    /// <summary>Replaces this exclusive lease with its stored version, which another activation has changed.</summary>
    /// <param name="knowsAllHolds">Whether that activation has only claimed it.</param>
    public void OnReloaded(in Lease found, bool knowsAllHolds)
    {
        var known = Knowledge.After(knowsAllHolds ? LeaseEvent.ClaimedElsewhere : LeaseEvent.ChangedElsewhere);
        this = found with
        {
            Knowledge = found.Knowledge.IsClosed ? known.After(LeaseEvent.MayHaveEnded) : known,
            GrantedAt = GrantedAt,
            WrittenUntil = WrittenUntil,
            Deadline = Later(Deadline, found.Deadline),
            MayLastUntil = MayLastUntil,
            FoundUntil = Later(FoundUntil, found.FoundUntil),
            PromisedUntil = PromisedUntil,
        };
    }

    /// <summary>Takes over the remaining time that a load has found, after another activation extended the lease.
    /// </summary>
    public void OnFoundExtended(TimeSpan left, TimeSpan askedAt, TimeSpan now)
    {
        Ttl = left;
        CountedFrom = askedAt;
        OnFoundLonger(left, now);
    }

    /// <summary>Records how much longer the store keeps the lease, according to a reply that has just arrived.
    /// </summary>
    public void OnFoundLonger(TimeSpan left, TimeSpan now)
    {
        FoundUntil = Later(FoundUntil, now + left);
        Deadline = Later(Deadline, Drift.GrantorDeadline(now, left));
    }

    /// <summary>Records that an extension with an unknown outcome may have raised the fencing counter.</summary>
    public void OnMayBeExtended(in StoreEffect effect)
    {
        (UncertainFence ??= new(StoredFence)).Add(effect);
        StoredFence = Math.Max(StoredFence, effect.LastToken.Value);
    }

    /// <summary>Whether only another instance can have raised the fencing counter to a value.</summary>
    public readonly bool IsRaisedElsewhere(FencingToken fence) =>
        UncertainFence is { } own ? !own.Includes(fence) : fence.Value > StoredFence;

    /// <summary>Applies a successful extension. The deadline never moves back.</summary>
    public void OnExtended(in StoreEffect effect, FencingToken fence, TimeSpan askedAt, TimeSpan now)
    {
        On(LeaseEvent.Extended);
        Former = default;
        IsShortening = false;
        UncertainFence = null;
        Ttl = effect.Ttl;
        CountedFrom = askedAt;
        WrittenUntil = askedAt + effect.Ttl;
        Epoch = Epoch.After(effect);
        Fence = Math.Max(Math.Max(Fence, fence.Value), effect.LastToken.Value);
        StoredFence = Math.Max(Math.Max(StoredFence, fence.Value), effect.LastToken.Value);
        IsReentered |= effect.IsReentered;
        Deadline = Later(Deadline, Drift.GrantorDeadline(now, effect.Ttl));
    }

    /// <summary>Creates the change that replaces this shared lease with the exclusive lease of its only
    /// reader.</summary>
    public readonly StoreEffect Upgrade(Holder reader, Waiter waiter, FencingToken token, TimeSpan now) => new()
    {
        Verb = StoreVerb.Replace,
        Lease = reader.Lease,
        Old = Id,
        OldLeftAtMost = (MayBeProlongedOnlyHere ? MayLastUntil : Deadline) - now,
        Token = token,
        TokenBlock = 1,
        Ttl = Later(waiter.Request.Ttl, Earlier(Left(now), reader.Grant.FullDeadline - now)),
        Holder = reader.Name,
        ReentrancyScope = reader.Scope,

        // Not the upgrade's request id, because cancelling the upgrade must not release the lock.
        Request = reader.Request.IsNone ? Request : reader.Request,
        WaitedFor = now - waiter.Since,
    };

    public readonly RestoredLease Describe(TimeSpan now) => new()
    {
        Lease = Former.IsNone ? Id : Former,
        Token = Token,
        TokenBlock = Math.Max(Epoch.Tokens, 1),
        Holder = Holder,
        ReentrancyScope = Scope,
        Request = Request,
        IsReentered = IsReentered,
        Left = Deadline - now,
    };
}
