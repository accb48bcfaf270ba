namespace LockActors.Engine;

/// <summary>Makes the claim of a lease visible to activations of earlier releases, which know no epochs. They withdraw
/// an unconfirmed grant unless the store has more time left than the grant and its drift can explain.</summary>
internal static class ClaimMargin
{
    /// <summary>An upper bound of the usual latency of a grant in the store.</summary>
    private static readonly TimeSpan SlowestGrant = TimeSpan.FromMilliseconds(500);

    /// <summary>Returns the TTL for the extension that claims a lease.</summary>
    public static TimeSpan AddTo(TimeSpan ttl, LockLimits limits) =>
        Later(ttl, Earlier(ttl + (2 * Drift.Of(ttl)) + SlowestGrant, limits.MaxTtl));
}
