using System.ComponentModel;

namespace LockActors.Wire;

/// <summary>The response to <c>GET /v1/locks</c>: a page of the locks in use, in ordinal order of their keys.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record LockItemPage
{
    /// <summary>The locks, without their waiters.</summary>
    public required IReadOnlyList<LockItem> Locks { get; init; }

    /// <summary>The value of <c>after</c> for the next page; omitted on the last page.</summary>
    public string? Next { get; init; }

    /// <summary>The members that did not respond, whose locks are missing; omitted if all responded.</summary>
    public IReadOnlyList<string>? Unreachable { get; init; }

    /// <summary>The number of matching locks on all pages, if the query asked for a count.</summary>
    public int? Total { get; init; }

    /// <summary>Why locks of other processes are missing although <c>includeStore</c> asked for them; omitted if the
    /// whole store was read.</summary>
    public string? StoreProblem { get; init; }

    /// <summary>How long ago the store was scanned, if an earlier scan of a large store was reused. Locks that other
    /// processes took since then may be missing.</summary>
    public long? StoreScanAgeMs { get; init; }

    /// <summary>How many third-party keys with the query's prefix are on no page, because their names are not valid
    /// lock keys; omitted if there are none.</summary>
    public int? UnlistedKeys { get; init; }

    /// <summary>Converts a page of locks to its HTTP representation.</summary>
    /// <param name="page">The page.</param>
    public static LockItemPage Of(LockPage page)
    {
        ArgumentNullException.ThrowIfNull(page);
        return new LockItemPage
        {
            Locks = [.. page.Locks.Select(LockItem.Of)],
            Next = page.Next,
            Unreachable = page.Unreachable.Count == 0 ? null : page.Unreachable,
            Total = page.Total,
            StoreProblem = page.StoreProblem,
            StoreScanAgeMs = page.StoreScanAge is { } age ? WireDurations.Floor(age) : null,
            UnlistedKeys = page.UnlistedKeys > 0 ? page.UnlistedKeys : null,
        };
    }

    /// <summary>Converts this HTTP response to a page of locks.</summary>
    /// <exception cref="ArgumentException">A key is invalid.</exception>
    public LockPage ToPage() => new([.. Locks.Select(item => item.ToSnapshot())], Next, Unreachable ?? [])
    {
        Total = Total,
        StoreProblem = StoreProblem,
        StoreScanAge = StoreScanAgeMs is { } age ? WireDurations.Read(age) : null,
        UnlistedKeys = UnlistedKeys ?? 0,
    };
}
