namespace LockActors.Engine;

/// <summary>The version of an exclusive lease, on which a write can depend. It changes when another activation claims
/// the lease, and when the holds of its scope change. A shared lease has none, and gets a new id instead.</summary>
/// <remarks>It is stored as the number of fencing tokens that the lease has reserved, because the stored formats have
/// no room for another field. A write starts the next epoch by reserving more tokens.</remarks>
internal readonly record struct Epoch(int Tokens)
{
    /// <summary>The tokens that a claim adds.</summary>
    public const int Step = 1;

    /// <summary>The tokens that a change of a scope's holds adds. A release by another activation raises the fencing
    /// counter by one, so the writer of a failed change can tell that from its own write.</summary>
    public const int StepOfChangedHolds = 2;

    /// <summary>The tokens that the first re-entry adds if it happens at an activation that did not grant the lease.
    /// The granting activation can then tell a re-entry from a claim, even without a journal.</summary>
    public const int StepOfForeignReentry = 256;

    /// <summary>How far the claim of a shared lease raises the fencing counter. It skips the token of an upgrade that
    /// the previous owner may have proposed, because that owner would otherwise mistake the new counter for the result
    /// of its own write.</summary>
    public const int StepOfSharedClaim = 2;

    /// <summary>The tokens at which a lease takes no further hold, after about 500 million re-entries. The rest of the
    /// range is left for releases and claims.</summary>
    public const int MaxTokens = 2_100_000_000;

    /// <summary>The epoch of a shared lease. A write that names it depends on no epoch.</summary>
    public static Epoch None => default;

    /// <summary>An epoch that no lease has.</summary>
    public static Epoch Unmatched => new(StoreEffect.NoEpoch);

    /// <summary>The epoch in which an upgrade is written.</summary>
    public static Epoch OfUpgrade => new(1);

    /// <summary>Whether it is the epoch of an exclusive lease.</summary>
    public bool Exists => Tokens > 0;

    public bool IsExhausted => Tokens >= MaxTokens;

    public static Epoch Of(LeaseId lease, int tokens) => lease.IsOfGroup ? None : new(tokens);

    public static Epoch Of(RestoredLease stored) => Of(stored.Lease, stored.TokenBlock);

    /// <summary>The epoch of the lease after an extension.</summary>
    public Epoch After(in StoreEffect extension) => Exists ? new(Tokens + extension.MoreTokens) : this;

    public bool IsAfter(Epoch other) => Tokens > other.Tokens;

    /// <summary>Whether an activation other than the granting one may have added a hold since an earlier epoch.
    /// </summary>
    public bool MayFollowReentrySince(Epoch earlier) => Tokens - earlier.Tokens >= StepOfForeignReentry;
}
