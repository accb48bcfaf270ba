namespace LockActors.Engine;

/// <summary>The lease that the store has: one for all who hold the lock. A value, so that granting allocates
/// nothing.</summary>
internal struct Lease
{
    /// <summary>How long the store's answer to a grant usually takes at the most.</summary>
    private static readonly TimeSpan SlowestGrant = TimeSpan.FromMilliseconds(500);

    public LeaseId Id;
    public LeaseOrigin Origin;

    /// <summary>The id that the store may still know it by, until this process has spoken for it. Another one that does
    /// so is refused from then on: neither knows all who hold the lock together.</summary>
    public LeaseId Former;

    public FencingToken Token;
    public int TokenBlock;

    /// <summary>How many tokens the store has for it, unless another activation went on with it. 0 for a lease that is
    /// shared, which gets a new id then.</summary>
    public int Epoch;

    /// <summary>The highest token that was used under it.</summary>
    public long Fence;

    public TimeSpan Ttl;
    public TimeSpan GrantedAt;

    /// <summary>Before the store was asked: the time to live counts from here.</summary>
    public TimeSpan CountedFrom;

    /// <summary>The store has surely let it go from here on.</summary>
    public TimeSpan Deadline;

    /// <summary>Unless an extension without an answer was made: that one is over from here on.</summary>
    public TimeSpan MayLastUntil;

    /// <summary>Whom the store names, for a later restore: of several the first.</summary>
    public HolderName Holder;
    public ReentrancyScope Scope;
    public RequestId Request;

    /// <summary>Whether the store knows that its scope has held it more than once.</summary>
    public bool IsReentered;

    /// <summary>Whether it may have ended, or have passed to another activation: none joins it until it has been
    /// extended.</summary>
    public bool MayHaveEnded;

    /// <summary>Whether its removal may be deferred after a release: not if its client caches leases by itself, nor if
    /// it is shared, as the processes on one store would find its permits taken.</summary>
    public bool MayLinger;

    /// <summary>Whether the store has reported, since the last extension, that it may have lost data.</summary>
    public bool MayBeForgotten;

    /// <summary>Whether it turned out to have been ended through another instance, which reported that.</summary>
    public bool HasEndedElsewhere;

    /// <summary>When the store was last asked whether it is still there.</summary>
    public TimeSpan VerifiedAt;

    /// <summary>The lease that the store has just taken.</summary>
    public Lease(in StoreEffect placed, TimeSpan askedAt, TimeSpan now)
    {
        Id = placed.Lease;
        Holder = placed.Holder;
        Request = placed.Request;
        Token = placed.Token;
        TokenBlock = placed.TokenBlock;
        Fence = placed.Fence.Value;
        Scope = Id.IsOfGroup ? default : placed.ReentrancyScope;
        Epoch = Id.IsOfGroup ? 0 : placed.TokenBlock;
        Ttl = placed.Ttl;
        GrantedAt = now;
        CountedFrom = askedAt;
        Deadline = Drift.GrantorDeadline(now, placed.Ttl);
    }

    /// <summary>A lease that was found in the store. One with more left than this process ever grants is looked at
    /// again after that much.</summary>
    public Lease(RestoredLease found, FencingToken fence, LockLimits limits, TimeSpan askedAt, Moment now)
    {
        Id = found.Lease;
        Holder = found.Holder;
        Scope = found.ReentrancyScope;
        Request = found.Request;
        Token = found.Token;
        IsReentered = found.IsReentered;
        MayHaveEnded = found.MayHaveEnded;
        Origin = LeaseOrigin.Recovered;
        TokenBlock = Id.IsOfGroup ? 1 : found.TokenBlock;
        Epoch = Id.IsOfGroup ? 0 : found.TokenBlock;
        Fence = Math.Max(Id.IsOfGroup ? fence.Value : 0, Token.Value + found.TokenBlock - 1);
        Ttl = limits.IsOverlong(found.Left) ? limits.MaxTtl : found.Left;
        CountedFrom = askedAt;
        GrantedAt = now.Monotonic - Tokens.AgeOf(Token, now);
        Deadline = Drift.GrantorDeadline(now.Monotonic, Ttl);
    }

    public readonly bool IsHeld => !Id.IsNone;

    /// <summary>Whether another process granted it, and this one has not extended it yet. A confirmation must then be
    /// written to the store, because another activation may still count the grant as unconfirmed.</summary>
    public readonly bool IsUnclaimed => Origin is LeaseOrigin.Recovered or LeaseOrigin.Migrated;

    /// <summary>Whether this machine granted it. Another process may have promised more time than this one ever does.
    /// </summary>
    public readonly bool IsGrantedHere => Origin is LeaseOrigin.Granted or LeaseOrigin.GrantedInProcess;

    public readonly bool MayBeJoined => IsHeld && !MayHaveEnded;

    /// <summary>See <see cref="StoreEffect.UnsharedEpoch"/>.</summary>
    public readonly int UnsharedEpoch => this switch
    {
        { Origin: LeaseOrigin.GrantedInProcess } or { Epoch: 0 } => 0,
        { IsGrantedHere: false } => StoreEffect.NoEpoch,
        _ => Epoch,
    };

    /// <summary>Whether the store may know it by an id.</summary>
    public readonly bool IsStoredAs(LeaseId id) => IsHeld && (id == Id || id == Former);

    /// <summary>Whether a token is its own, or one that its client gives to the next holder in a local hand-off.
    /// </summary>
    public readonly bool HasToken(FencingToken token) => token >= Token && token.Value - Token.Value < TokenBlock;

    public readonly TimeSpan Left(TimeSpan now) => CountedFrom + Ttl - now;

    /// <summary>An extension by nothing: the store says whether the lease is there, and changes nothing.</summary>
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

    /// <summary>One extension for all who want time, and never by less than was promised before.</summary>
    public readonly StoreEffect Extension(
        ReadOnlySpan<RenewalRequest> wanted, bool takesTokens, LockLimits limits, Moment now)
    {
        var ttl = Later(TimeSpan.FromMilliseconds(1), Left(now.Monotonic));
        foreach (var each in wanted)
        {
            ttl = Later(ttl, each.Ttl);
        }

        return Verification() with
        {
            OldLeftAtMost = Former.IsNone ? default : Deadline - now.Monotonic,
            Fence = new(takesTokens ? Math.Max(Fence, now.UnixMicroseconds) : Fence),
            MoreTokens = takesTokens ? Permits.TokensAtOnce : IsUnclaimed && Epoch > 0 ? 1 : 0,

            // An activation of an earlier release knows no epochs. It takes back a grant of which it heard no
            // confirmation, unless the store has more time than the grant and its drift can have left.
            Ttl = IsUnclaimed ? Later(ttl, Earlier(ttl + (2 * Drift.Of(ttl)) + SlowestGrant, limits.MaxTtl)) : ttl,

            // A store cuts short what lasts longer. A shared lease has this process's own id by then.
            Longest = IsGrantedHere || Id.IsOfGroup ? limits.Longest() : default,
        };
    }

    /// <summary>The store has extended it; it never takes time away.</summary>
    public void OnExtended(in StoreEffect effect, FencingToken fence, TimeSpan askedAt, TimeSpan now)
    {
        Origin = IsUnclaimed ? LeaseOrigin.Claimed : Origin;
        Former = default;
        Ttl = effect.Ttl;
        CountedFrom = askedAt;
        MayHaveEnded = false;
        MayBeForgotten = false;
        Epoch += Epoch > 0 ? effect.MoreTokens : 0;
        Fence = Math.Max(Math.Max(Fence, fence.Value), effect.Fence.Value + effect.MoreTokens);
        IsReentered |= effect.IsReentered;
        Deadline = Later(Deadline, Drift.GrantorDeadline(now, effect.Ttl));
    }

    /// <summary>Replaces it by the exclusive lease of its only reader.</summary>
    public readonly StoreEffect Upgrade(Holder reader, Waiter waiter, FencingToken token, TimeSpan now) => new()
    {
        Verb = StoreVerb.Replace,
        Lease = reader.Lease,
        Old = Id,
        OldLeftAtMost = Deadline - now,
        Token = token,
        TokenBlock = 1,
        Ttl = Later(waiter.Request.Ttl, Left(now)),
        Holder = reader.Name,
        ReentrancyScope = reader.Scope,

        // Not the request of the upgrade: undoing that must not take the lock away.
        Request = reader.Request.IsNone ? Request : reader.Request,
        WaitedFor = now - waiter.Since,
    };

    public readonly RestoredLease Describe(TimeSpan now) => new()
    {
        Lease = Former.IsNone ? Id : Former,
        Token = Token,
        TokenBlock = Math.Max(Epoch, 1),
        Holder = Holder,
        ReentrancyScope = Scope,
        Request = Request,
        IsReentered = IsReentered,
        Left = Deadline - now,
    };
}
