namespace LockActors.Engine;

/// <summary>Why a lease store definitely did not make a change.</summary>
/// <param name="Kind">What the store found.</param>
/// <param name="HeldFor">The remaining time of the other holder's key, or <see cref="TimeSpan.MaxValue"/> if it has no
/// expiry.</param>
/// <param name="Fence">The store's fencing counter for the key.</param>
public readonly record struct StoreRefusal(
    StoreRefusalKind Kind, TimeSpan HeldFor = default, FencingToken Fence = default)
{
    /// <summary>The cache tag of the lease that was found.</summary>
    internal CacheTag Tag { get; init; }
}
