namespace LockActors;

/// <summary>The time limits of lease caching, in which a client retains a lease after its holder is done, for the next
/// holder in the same client.</summary>
internal static class CachedLease
{
    /// <summary>The maximum TTL of a cached lease. If its client crashes, other clients wait this long although the
    /// lease may be idle.</summary>
    public static readonly TimeSpan Ttl = TimeSpan.FromSeconds(5);

    /// <summary>How long a lease may be cached, counted from its grant. Third-party Redis clients cannot recall
    /// it.</summary>
    public static readonly TimeSpan Longest = TimeSpan.FromSeconds(10);

    /// <summary>The part of <see cref="Longest"/> in which no client caches a lease, so that third-party clients find
    /// the key free.</summary>
    public static readonly TimeSpan Rest = TimeSpan.FromSeconds(1);

    /// <summary>How long a cached lease may be idle in a store shared by several processes. Third-party clients wait
    /// for all of it.</summary>
    public static readonly TimeSpan LongestIdleInSharedStore = TimeSpan.FromSeconds(1);

    /// <summary>How long a try-acquire waits for a recalled lease to be released.</summary>
    public static readonly TimeSpan RecallTimeout = TimeSpan.FromMilliseconds(100);
}
