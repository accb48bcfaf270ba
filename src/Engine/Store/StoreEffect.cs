namespace LockActors.Engine;

/// <summary>A call that a <see cref="LockMachine"/> requests of the lease store. The machine waits for its outcome
/// before it requests the next.</summary>
public readonly partial record struct StoreEffect
{
    /// <summary>An epoch that no lease has.</summary>
    internal const int NoEpoch = -1;

    /// <summary>The <see cref="HoldersLimit"/> of holders that all allow mixed limits.</summary>
    internal const int NoFixedLimit = -1;

    /// <summary>The operation, or <see cref="StoreVerb.None"/> if there is nothing to do.</summary>
    public StoreVerb Verb { get; init; }

    /// <summary>The lease to write, extend or remove.</summary>
    public LeaseId Lease { get; init; }

    /// <summary>The lease to replace. For an extension it is the lease's previous id, if another process may still use
    /// that; the store then changes the id to <see cref="Lease"/>. Default: none.</summary>
    public LeaseId Old { get; init; }

    /// <summary>Whether an extension that finds the lease under its <see cref="Old"/> id may set a TTL that is shorter
    /// than the time left. A store may ignore it.</summary>
    internal bool Shortens { get; init; }

    /// <summary>Whether the change presumes that the store has lost no data. An extension then restores no lease, and a
    /// removal fails until the grace period of a loss is over. A store may ignore it.</summary>
    internal bool MustExist { get; init; }

    /// <summary>Whether an extension admits or confirms a holder or a hold, and does not only renew. A store that may
    /// have failed over must find that out before it replies.</summary>
    internal bool ServesGrant { get; init; }

    /// <summary>Whether an extension is that of an exclusive lease which its writer has granted. If that is an upgrade,
    /// a store that still has the read lock has lost it, because no other activation can have undone it.</summary>
    internal bool IsGrantedExclusive { get; init; }

    /// <summary>Whether the lease can take further holders: readers, permits or the holds of a scope.</summary>
    internal bool IsJoinable => Lease.IsOfGroup || !ReentrancyScope.IsNone;

    /// <summary>The most time that the old lease may have left. If it has more, another activation has extended it, and
    /// the store must refuse to replace, remove or rename it.</summary>
    public TimeSpan OldLeftAtMost { get; init; }

    /// <summary>The expected epoch of the lease to replace or remove, which is its number of tokens. If the stored
    /// epoch differs, another activation has changed the lease, and the store must refuse. A store that records holders
    /// also refuses an extension. Default: 0, for any epoch.</summary>
    public int OldEpoch { get; init; }

    /// <summary>Whether a store must refuse this extension of a scope's lease, because the lease was written again with
    /// a higher token. Its epoch does not show that, and further holds would get the lower token.</summary>
    /// <param name="stored">The first token of the stored lease.</param>
    internal bool PredatesRewrite(long stored) => OldEpoch != 0 && Token.Value < stored;

    /// <summary>The holds of the scope that the writer knows, including ended ones. Null unless the scope has a
    /// journal. Two activations can reach the same epoch on different masters, so a master also refuses the change if
    /// its journal has another confirmed hold.</summary>
    internal RequestId[]? KnownHolds { get; init; }

    /// <summary>For a removal: the epoch that the lease has if no other instance counts it as held. If it has another
    /// one, the store raises the fencing counter by one. That tells the other instance that the lease was released, and
    /// did not expire early. Default: 0, the counter stays.</summary>
    internal int UnsharedEpoch { get; init; }

    /// <summary>Whether this removal raises the fencing counter, because another instance may count the lease as held.
    /// </summary>
    /// <param name="epoch">The epoch of the stored lease.</param>
    internal bool MustRaiseFenceIn(long epoch) => IsRevoke || (UnsharedEpoch != 0 && UnsharedEpoch != epoch);

    /// <summary>For an extension, the highest token that was issued under the lease. The store raises its fencing
    /// counter to it, and refuses to rename the lease if the counter is higher. Default: the last token of
    /// <see cref="TokenBlock"/>.</summary>
    public FencingToken Fence
    {
        get => field.Value > 0 || TokenBlock == 0 ? field : new(Token.Value + TokenBlock - 1);
        init;
    }

    /// <summary>The last token that the change proposes, with <see cref="MoreTokens"/>.</summary>
    internal FencingToken LastToken => new(Fence.Value + MoreTokens);

    /// <summary>How many tokens above the fencing counter an extension reserves: one to start the next epoch of an
    /// adopted lease, or several for holders of permits. Default: 0.</summary>
    public int MoreTokens { get; init; }

    /// <summary>Whether the reply to a removal must say if other processes want the lock, although the store has no
    /// wait queue.</summary>
    internal bool EndsTurn { get; init; }

    /// <summary>Whether this verifies another process's lease, for which a request is waiting here.</summary>
    internal bool IsOfAnotherProcess { get; init; }

    /// <summary>Whether a removal also removes the shared leases of other lock services. Default: false.</summary>
    public bool WithOthers { get; init; }

    /// <summary>Whether this removes a lease that was found in the store, on an operator's request. Another instance
    /// may still count it as held. <see cref="Token"/> is its first token, and <see cref="Ttl"/> its remaining time.
    /// </summary>
    internal bool IsRevoke => WithOthers && Token.Value > 0;

    /// <summary>The last lease that was released or revoked here. A store that has reverted to an earlier state may
    /// still have it, and may then replace it. Default: none.</summary>
    public LeaseId LastEnded { get; init; }

    /// <summary>The first of the fencing tokens reserved for the lease.</summary>
    public FencingToken Token { get; init; }

    /// <summary>The number of fencing tokens that are reserved for the lease.</summary>
    public int TokenBlock { get; init; }

    /// <summary>The TTL to set.</summary>
    public TimeSpan Ttl { get; init; }

    /// <summary>The semaphore's total number of permits. Default: 0, for a lock that is not a semaphore.</summary>
    public int Limit { get; init; }

    /// <summary>Whether <see cref="Limit"/> is that of a request which allows mixed limits.</summary>
    internal bool MixesLimits { get; init; }

    /// <summary>For an extension, the fixed limit of the lease's holders, or <see cref="NoFixedLimit"/>. Default: 0,
    /// it is unknown.</summary>
    internal int HoldersLimit { get; init; }

    /// <summary>The number of permits that this service needs. Default: 0, to keep as many as the store has reserved
    /// for it.</summary>
    public int Permits { get; init; }

    /// <summary>For an extension, how many permits are held. The rest of <see cref="Permits"/> are for a waiter. A
    /// restore gives the lease at least these, even if unknown holders make it ask for none.</summary>
    internal int PermitsInUse { get; init; }

    /// <summary>The further waiters that this write serves if the store has room for them, or null.</summary>
    internal GrantBatch? Batch { get; init; }

    /// <summary>How many waiters a new lease serves with the given number of permits. If the lease joins others, it
    /// takes that many tokens.</summary>
    internal int CountServedBy(int quota) => Math.Max(1, Batch?.CountServedBy(quota) ?? 0);

    /// <summary>The most time that a lease can have left: the longest TTL plus drift. A key that lasts longer shows
    /// that the store's clock went back, or that another client wrote it. Default: zero, for no limit.</summary>
    public TimeSpan Longest { get; init; }

    /// <summary>How long the first waiter has waited, which determines this process's position in the store's wait
    /// queue. Default: null, if no request waits.</summary>
    public TimeSpan? WaitedFor { get; init; }

    /// <summary>The holder's name, which is stored for recovery.</summary>
    public HolderName Holder { get; init; }

    /// <summary>The holder's re-entrancy scope, which is stored for recovery.</summary>
    public ReentrancyScope ReentrancyScope { get; init; }

    /// <summary>The request that the lease is granted to, which is stored for recovery.</summary>
    public RequestId Request { get; init; }

    /// <summary>The holders of a shared lease or the holds of a scope, which are stored with the lease. Null if they
    /// are not recorded.</summary>
    internal HolderJournal? Journal { get; init; }

    /// <summary>Whether this is an extension by zero that also replaces the <see cref="Journal"/> of an exclusive
    /// lease, if that has its <see cref="OldEpoch"/>. It never moves the expiry, however late it arrives. A store
    /// without journals only checks that the lease exists.</summary>
    internal bool WritesOnlyJournal => Verb == StoreVerb.Extend && Ttl == TimeSpan.Zero && Journal is not null;

    /// <summary>Whether the lease has been re-entered, which is stored for recovery. Every later extension repeats
    /// it.</summary>
    public bool IsReentered { get; init; }
}
