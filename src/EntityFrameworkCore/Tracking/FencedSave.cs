using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace LockActors.EntityFrameworkCore;

/// <summary>One call of SaveChanges, with the retired acquisitions that its changes depend on.</summary>
internal sealed class FencedSave(DbContextFenceTracker tracker, List<EntityEntry> entries)
{
    public List<EntityEntry> Entries => entries;

    /// <summary>The tokens that the save's transaction must check besides the active ones.</summary>
    public HashSet<(LockKey Key, FencingToken Token)> RetiredTokens { get; } = [];

    /// <exception cref="LockLostException">A change is already known to be stale.</exception>
    public async Task CheckAsync(RowQueries queries)
    {
        var doubtful = entries.FindAll(entry =>
            tracker.Active.Count > 0 && entry.State != EntityState.Added && Retired(HistoryOf(entry).ReadUnder).Any());
        var rows = await RowReader.ReadAsync(doubtful, queries).ConfigureAwait(false);
        var unchanged = await RowChangeDetector.FindUnchangedAsync(rows, queries).ConfigureAwait(false);

        // Applications rely on the exception that Entity Framework Core throws for a concurrency token.
        var conflicts = rows.FindAll(static row => row.IsConcurrencyConflict);
        foreach (var entry in entries)
        {
            var history = HistoryOf(entry);
            var isCurrent = unchanged.Contains(entry.Entity)
                || (entry.State == EntityState.Added && tracker.Active.Count > 0);
            foreach (var (key, token) in Retired(history.ChangedUnder.Concat(isCurrent ? [] : history.ReadUnder)))
            {
                if (!tracker.Active.ContainsKey(key))
                {
                    RetiredTokens.Add((key, token));
                }
                else if (conflicts.Count == 0)
                {
                    throw Refusal(entry, key);
                }
            }
        }

        // The application resolves a conflict under the locks that it has now.
        foreach (var key in tracker.Active.Keys)
        {
            conflicts.ForEach(row => HistoryOf(row.Entry).ChangedUnder.Remove(key));
        }

        RefuseStaleJsonArrays();
    }

    private static LockLostException Refusal(EntityEntry entry, LockKey key) =>
        new(key, EndReason.None, new InvalidOperationException(
            $"The {entry.Metadata.DisplayName()} was read or changed under an earlier acquisition of '{key}', and "
            + "the lock has had another holder since. Reload it, or call ChangeTracker.Clear()."));

    /// <summary>Even a new element rewrites its whole array.</summary>
    private void RefuseStaleJsonArrays()
    {
        var elements = entries.FindAll(static entry => OwnedJsonCollections.IsElement(entry.Metadata));
        foreach (var owner in elements.Count > 0 ? EntityGraph.Entries(tracker.Context) : [])
        {
            if (HistoryOf(owner).JsonArraysStaleUnder is { } key && elements.Exists(owner.Owns))
            {
                throw Refusal(owner, key);
            }
        }
    }

    private IEnumerable<KeyValuePair<LockKey, FencingToken>> Retired(
        IEnumerable<KeyValuePair<LockKey, FencingToken>> tokens) =>
        tokens.Where(pair => tracker.Active.GetValueOrDefault(pair.Key)?.Token != pair.Value);

    private EntityHistory HistoryOf(EntityEntry entry) => tracker.HistoryOf(entry.Entity);
}
