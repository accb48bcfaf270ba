using LockActors.Contracts;

namespace LockActors.Client.Orleans;

public sealed partial class OrleansLockService
{
    /// <inheritdoc/>
    public async ValueTask<LockPage> ListAsync(LockQuery query, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(query);
        if (query.Check() is { } violation)
        {
            throw new ArgumentException(violation.Message, nameof(query));
        }

        if (query.IncludeStore && _localSilo?.StoreReader is { } store)
        {
            return await MergedLockList.ListAsync(this, store, query, cancellationToken).ConfigureAwait(false);
        }

        var silos = await _silos.ActiveAsync(cancellationToken).ConfigureAwait(false);
        var view = LockQueryView.Of(query);
        var answers = await _silos.CallEachAsync<ILockIndexGrain, LockPageView>(
            silos, (grain, _) => grain.QueryAsync(view), cancellationToken, query.IsHealthCheck).ConfigureAwait(false);
        var pages = answers.Values();

        // A truncated page may omit keys after its last one, so no later key can be returned yet.
        var seenUpTo = pages.Where(page => page.HasMore)
            .Select(page => page.Locks[^1].Key)
            .Min(StringComparer.Ordinal);
        // A silo that does not know the waiter filter ignores it, and returns no waiters.
        var locks = pages.SelectMany(page => page.Locks)
            .Where(found => query.Waiter.Length == 0 || found.Waiters.Length > 0)
            .Where(found => seenUpTo is null || string.CompareOrdinal(found.Key, seenUpTo) <= 0)
            .OrderBy(found => found.Key, StringComparer.Ordinal)
            .DistinctBy(found => found.Key)
            .ToList();
        var shown = locks.Take(query.Limit).Select(found => found.ToSnapshot()).ToList();
        var next = locks.Count > query.Limit ? shown[^1].Key.Value : seenUpTo;
        return new LockPage(shown, next, answers.Unreachable())
        {
            Total = query.Count ? pages.Sum(page => page.Total ?? 0) : null,
            StoreProblem = query.IncludeStore && _localSilo is null
                ? "only a silo with lock grains can read its lease store; ask there, or use lockctl --store"
                : null,
        };
    }
}
