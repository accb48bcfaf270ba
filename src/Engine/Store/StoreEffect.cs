namespace LockActors.Engine;

/// <summary>A change that the lease store must make. The machine waits for its outcome before it asks for the
/// next.</summary>
public readonly partial record struct StoreEffect
{
    /// <summary>An epoch that no lease has.</summary>
    internal const int NoEpoch = -1;

    /// <summary>What to do; <see cref="StoreVerb.None"/> for nothing.</summary>
    public StoreVerb Verb { get; init; }

    /// <summary>The lease to place, extend or remove.</summary>
    public LeaseId Lease { get; init; }

    /// <summary>The lease that is replaced. For an extension, the id that the lease had before, if another process may
    /// still extend it by that: it gets the new one. Default: none.</summary>
    public LeaseId Old { get; init; }

    /// <summary>The most time that the lease which is replaced or removed may have left, or which gets a new id; more
    /// means that another activation extended it, and the change must be refused.</summary>
    public TimeSpan OldLeftAtMost { get; init; }

    /// <summary>The epoch of the lease that is replaced or removed: the number of its tokens. Another number means that
    /// another activation went on with it, and the change must be refused. Default: 0, any, since its holder or an
    /// operator gave it up.</summary>
    public int OldEpoch { get; init; }

    /// <summary>For a removal: the epoch that the lease has if no other instance counts it as held. If it has another
    /// one, the store raises the fencing counter by one. That tells the other instance that the lease was released, and
    /// did not expire early. Default: 0, the counter stays.</summary>
    internal int UnsharedEpoch { get; init; }

    /// <summary>For an extension, the highest token that was used under the lease: the store's fence rises to it. The
    /// lease gets no new id where the fence is higher. Default: the last one of <see cref="TokenBlock"/>.</summary>
    public FencingToken Fence
    {
        get => field.Value > 0 || TokenBlock == 0 ? field : new(Token.Value + TokenBlock - 1);
        init;
    }

    /// <summary>How many tokens an extension adds to the lease, above the store's fence: one that begins the next epoch
    /// of a lease that was found in the store, or some for holders of permits. Default: 0.</summary>
    public int MoreTokens { get; init; }

    /// <summary>Whether a removal takes along the leases by which other lock services share the lock. Default:
    /// no.</summary>
    public bool WithOthers { get; init; }

    /// <summary>Whether this removes a lease that was found in the store, on an operator's request. Another instance
    /// may still count it as held. <see cref="Token"/> is its first token, and <see cref="Ttl"/> its remaining time.
    /// </summary>
    internal bool IsRevoke => WithOthers && Token.Value > 0;

    /// <summary>The last lease that was released or revoked here. A store that went back to an earlier state may have
    /// it still, and then it is over. Default: none.</summary>
    public LeaseId LastEnded { get; init; }

    /// <summary>The first fencing token of the lease.</summary>
    public FencingToken Token { get; init; }

    /// <summary>The number of fencing tokens of the lease.</summary>
    public int TokenBlock { get; init; }

    /// <summary>The time to live to set.</summary>
    public TimeSpan Ttl { get; init; }

    /// <summary>How many permits the semaphore has. Default: 0, it is none.</summary>
    public int Limit { get; init; }

    /// <summary>How many of them this service needs. Default: 0, as many as it has.</summary>
    public int Permits { get; init; }

    /// <summary>Of an extension: how many of these its holders have. The rest is for a waiter.</summary>
    internal int PermitsInUse { get; init; }

    /// <summary>The longest that a lease can have left: the longest time to live and drift. A key that lasts longer
    /// tells that the store's clock went back, or that a client outside this service set it. Default: zero, no
    /// limit.</summary>
    public TimeSpan Longest { get; init; }

    /// <summary>How long the first waiter has waited, which tells its place among those of other processes. Default:
    /// null, no request waits.</summary>
    public TimeSpan? WaitedFor { get; init; }

    /// <summary>The name of the lease's holder, for a later restore.</summary>
    public HolderName Holder { get; init; }

    /// <summary>The scope within which the lease is re-entrant, for a later restore.</summary>
    public ReentrancyScope ReentrancyScope { get; init; }

    /// <summary>The request that the lease answers, for a later restore.</summary>
    public RequestId Request { get; init; }

    /// <summary>Whether the scope has held the lease more than once, for a later restore. Every later extension says so
    /// again.</summary>
    public bool IsReentered { get; init; }
}
