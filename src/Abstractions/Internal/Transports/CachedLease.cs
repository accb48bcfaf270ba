namespace LockActors;

/// <summary>A lease that a client keeps when its last holder is done, for the next one of the same client.</summary>
internal static class CachedLease
{
    /// <summary>The longest time to live of a lease that may be kept: if its client dies, no holder may be there, and
    /// others wait for so long.</summary>
    public static readonly TimeSpan Ttl = TimeSpan.FromSeconds(5);

    /// <summary>How long a lease may be kept, counted from its grant: clients outside the lock service cannot recall
    /// it.</summary>
    public static readonly TimeSpan Longest = TimeSpan.FromSeconds(10);

    /// <summary>The part of <see cref="Longest"/> in which no client keeps a lease, so that foreign clients find the
    /// key free.</summary>
    public static readonly TimeSpan Rest = TimeSpan.FromSeconds(1);

    /// <summary>How long a lease in a store that processes share may be idle: foreign clients wait for all of
    /// it.</summary>
    public static readonly TimeSpan LongestIdleInSharedStore = TimeSpan.FromSeconds(1);

    /// <summary>How long a try-acquire waits for a cached lease to be given back after its recall.</summary>
    public static readonly TimeSpan RecallTimeout = TimeSpan.FromMilliseconds(100);
}
