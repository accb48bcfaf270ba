namespace LockActors.Engine;

/// <summary>Why a lease store definitely did not make a change.</summary>
/// <param name="Kind">What the store found.</param>
/// <param name="HeldFor">The remaining time of the other holder's key, or <see cref="TimeSpan.MaxValue"/> if it has no
/// expiry.</param>
/// <param name="Fence">The store's fencing counter for the key.</param>
public readonly record struct StoreRefusal(
    StoreRefusalKind Kind, TimeSpan HeldFor = default, FencingToken Fence = default)
{
    /// <summary>The limit with which the semaphore is in use, or 0 unless the kind is
    /// <see cref="StoreRefusalKind.OtherLimit"/>. Such a refusal has the same number in <see cref="Fence"/>.</summary>
    public long Limit => Kind == StoreRefusalKind.OtherLimit ? Fence.Value : 0;

    /// <summary>The cache tag of the lease that was found.</summary>
    internal CacheTag Tag { get; init; }

    /// <summary>Creates the refusal of a semaphore that is in use with a different limit.</summary>
    /// <param name="limit">The limit that is in use.</param>
    public static StoreRefusal OtherLimit(long limit) => new(StoreRefusalKind.OtherLimit, Fence: new(limit));

    /// <summary>Whether the store has another lease, or another epoch of this one.</summary>
    internal bool ShowsOtherLease() => Kind == StoreRefusalKind.HeldByOther;

    /// <summary>Whether a grant has met a shared lease that another activation of its service wrote.</summary>
    internal bool HasMetLeaseOf(uint service) => ShowsOtherLease() && Tag == new CacheTag(service);

    /// <summary>Whether the previous owner of a shared lease issued a token after the lease was loaded.</summary>
    internal bool ShowsLaterToken(in StoreEffect claim) => claim.Old.IsOfGroup && Kind == StoreRefusalKind.FenceTooLow;

    /// <summary>Whether the previous owner of a shared lease extended it after it was loaded.</summary>
    internal bool ShowsLaterExtension(in StoreEffect claim) => claim.Old.IsOfGroup
        && Kind == StoreRefusalKind.HeldByOther && HeldFor > claim.OldLeftAtMost && HeldFor <= claim.Longest;
}
