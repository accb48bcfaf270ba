using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using LockActors.Wire;

namespace LockActors.Server.Security;

/// <summary>Restricts lock lists to an API key's prefixes.</summary>
internal static class TenantListFilter
{
    /// <summary>Intersects a requested prefix with an API key's prefixes. The result is sorted and free of overlaps,
    /// and empty if they have nothing in common.</summary>
    public static ImmutableArray<string> Narrow(ApiKeyEntry entry, string prefix)
    {
        if (entry.Prefixes.IsEmpty || entry.Prefixes.Any(own => prefix.StartsWith(own, StringComparison.Ordinal)))
        {
            return [prefix];
        }

        var below = entry.Prefixes.Where(own => own.StartsWith(prefix, StringComparison.Ordinal))
            .Distinct().Order(StringComparer.Ordinal).ToList();
        return [.. below.Where(own => !below.Any(other => other != own
            && own.StartsWith(other, StringComparison.Ordinal)))];
    }

    /// <summary>Lists one page of the locks under several prefixes.</summary>
    public static async ValueTask<LockPage> ListAsync(
        this ILockService service,
        LockQuery query,
        ImmutableArray<string> prefixes,
        CancellationToken cancellationToken)
    {
        LockPage? page = null;
        int? total = query.Count ? 0 : null;
        foreach (var prefix in prefixes)
        {
            if (page?.Next is not null && !query.Count)
            {
                break;
            }

            var room = query.Limit - (page?.Locks.Count ?? 0);
            var more = await service.ListAsync(
                query with { Prefix = prefix, Limit = Math.Max(room, 1) }, cancellationToken).ConfigureAwait(false);
            total += more.Total;
            page = page is null ? more : Join(page, more, room) with
            {
                StoreProblem = page.StoreProblem ?? more.StoreProblem,
                StoreScanAge = page.StoreScanAge ?? more.StoreScanAge,
                UnlistedKeys = page.UnlistedKeys + more.UnlistedKeys,
            };
        }

        return page! with { Total = total };
    }

    /// <summary>Lists all pages of the locks that an API key may see.</summary>
    public static async IAsyncEnumerable<LockPage> PagesAsync(
        this ILockService service,
        ApiKeyEntry entry,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var prefixes = Narrow(entry, "");
        var query = new LockQuery { Limit = LockQuery.MaxLimit };
        while (true)
        {
            var page = await service.ListAsync(query, prefixes, cancellationToken).ConfigureAwait(false);
            yield return page;
            if (page.Next is null)
            {
                break;
            }

            query = query with { After = page.Next };
        }
    }

    private static LockPage Join(LockPage page, LockPage more, int room) => (page.Next, room) switch
    {
        (not null, _) => page,

        // The page is full. If there is one more lock, there is a next page.
        (_, 0) => page with { Next = more.Locks.Count > 0 ? page.Locks[^1].Key.Value : null },
        _ => more with
        {
            Locks = [.. page.Locks, .. more.Locks],
            Unreachable = [.. page.Unreachable.Union(more.Unreachable)],
        },
    };
}
