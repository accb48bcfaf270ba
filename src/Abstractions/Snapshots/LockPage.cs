namespace LockActors;

/// <summary>One page of a list of locks, in ordinal key order. A lock that is in use throughout the paging appears on
/// exactly one page.</summary>
/// <param name="Locks">The locks, without their waiters.</param>
/// <param name="Next">The value of <see cref="LockQuery.After"/> for the next page; null on the last page.</param>
/// <param name="Unreachable">The members that did not respond, whose locks are missing.</param>
public sealed record LockPage(
    IReadOnlyList<LockSnapshot> Locks, string? Next, IReadOnlyList<string> Unreachable)
{
    /// <summary>The number of matching locks on all pages, if <see cref="LockQuery.Count"/> was set.</summary>
    public int? Total { get; init; }

    /// <summary>Why locks of other processes are missing although <see cref="LockQuery.IncludeStore"/> asked for them.
    /// Null if the whole store was read.</summary>
    public string? StoreProblem { get; init; }

    /// <summary>How long ago the store was scanned, if an earlier scan of a large store was reused. Locks that other
    /// processes took since then may be missing. Null if the store was scanned for this page, or not at all.</summary>
    public TimeSpan? StoreScanAge { get; init; }

    /// <summary>How many third-party keys with the query's prefix are on no page, because their names are not valid
    /// lock keys. Zero without <see cref="LockQuery.IncludeStore"/>.</summary>
    public int UnlistedKeys { get; init; }
}
