using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace LockActors.EntityFrameworkCore;

/// <summary>One call of SaveChanges, with the retired acquisitions that its changes depend on.</summary>
internal sealed class FencedSave(DbContextFenceTracker tracker, List<EntityEntry> entries)
{
    private readonly Dictionary<LockKey, EntityEntry> _entriesByRetiredLock = [];
    private List<RowMerge> _merges = [];

    public List<EntityEntry> Entries => entries;

    /// <summary>The tokens that the save's transaction must check besides the active ones.</summary>
    public HashSet<(LockKey Key, FencingToken Token)> RetiredTokens { get; } = [];

    /// <inheritdoc cref="IContextFences.NeedsConflictToFail"/>
    public bool NeedsConflictToFail { get; private set; }

    /// <exception cref="LockLostException">A change is already known to be stale.</exception>
    public async Task CheckAsync(RowQueries queries)
    {
        var doubtful = entries.FindAll(entry =>
            tracker.Active.Count > 0 && entry.State != EntityState.Added && Retired(HistoryOf(entry).ReadUnder).Any());
        var rows = await RowReader.ReadAsync(doubtful, queries).ConfigureAwait(false);
        var unchanged = await RowChangeDetector.FindUnchangedAsync(rows, queries).ConfigureAwait(false);

        // Applications rely on the exception that Entity Framework Core throws for a concurrency token.
        var conflicts = rows.FindAll(static row => row.ConflictsWithSave);
        _merges = [.. rows.Select(RowMerge.Of).OfType<RowMerge>()];
        var merged = _merges.Select(static merge => merge.Entity).ToIdentitySet();
        foreach (var entry in entries)
        {
            var history = HistoryOf(entry);
            var isCurrent = unchanged.Contains(entry.Entity)
                || (entry.State == EntityState.Added && tracker.Active.Count > 0);
            var isMerged = merged.Count > 0
                && (merged.Contains(entry.Entity) || (isCurrent && merged.Contains(entry.RootOwner())));
            var tokens = history.ChangedUnder.Concat(isCurrent ? [] : history.ReadUnder);
            Require(entry, tokens.Where(token => !isMerged || !tracker.Active.ContainsKey(token.Key)), conflicts);
        }

        await CheckLinksAsync(conflicts, queries).ConfigureAwait(false);
        await CheckJsonColumnsAsync(conflicts, queries).ConfigureAwait(false);

        // The application resolves a conflict under the locks that it has now.
        foreach (var key in tracker.Active.Keys)
        {
            conflicts.ForEach(row => HistoryOf(row.Entry).ChangedUnder.Remove(key));
        }

        RefuseStaleJsonArrays();
    }

    public void CompleteMerges() => _merges.ForEach(static merge => merge.Complete());

    /// <summary>Explains the refusal of one of the <see cref="RetiredTokens"/>; null for another lock.</summary>
    public LockLostException? RefusalFor(LockKey key) =>
        _entriesByRetiredLock.TryGetValue(key, out var entry) ? Refusal(entry, key) : null;

    private static LockLostException Refusal(EntityEntry entry, LockKey key) => new(
        key,
        explanation: new InvalidOperationException(
            $"The {entry.Metadata.DisplayName()} was read or changed under an earlier acquisition of '{key}', and "
            + "the lock has had another holder since. Reload it, or call ChangeTracker.Clear(). Change tracked "
            + "entities only after FenceAsync, or use CreateFencedAsync for each lock."));

    /// <summary>Makes the save depend on the earlier acquisitions of an entity.</summary>
    private void Require(
        EntityEntry entry, IEnumerable<KeyValuePair<LockKey, FencingToken>> tokens, List<CurrentDatabaseRow> conflicts)
    {
        foreach (var (key, token) in Retired(tokens))
        {
            if (!tracker.Active.ContainsKey(key))
            {
                RetiredTokens.Add((key, token));
                _entriesByRetiredLock.TryAdd(key, entry);
            }
            else if (conflicts.Count == 0)
            {
                throw Refusal(entry, key);
            }
            else
            {
                NeedsConflictToFail |= !conflicts.Exists(row => row.Entry == entry && row.ConflictsWithEveryUpdate);
            }
        }
    }

    /// <summary>Makes a many-to-many link depend on its earlier acquisitions if a linked entity has changed.</summary>
    private async Task CheckLinksAsync(List<CurrentDatabaseRow> conflicts, RowQueries queries)
    {
        var links = entries.FindAll(entry => Retired(HistoryOf(entry).LinkedUnder).Any());
        if (links.Count == 0)
        {
            return;
        }

        var ends = links.SelectMany(ManyToManyLinks.EndsOf).OfType<object>().ToIdentitySet();
        var doubtful = EntityGraph.Entries(tracker.Context).Where(entry => ends.Contains(entry.Entity)
            && entry.State != EntityState.Added && Retired(HistoryOf(entry).ReadUnder).Any());
        var rows = await RowReader.ReadAsync(doubtful, queries).ConfigureAwait(false);
        var changed = rows.Select(static row => row.Entry.Entity).ToIdentitySet();
        changed.ExceptWith(await RowChangeDetector.FindUnchangedAsync(rows, queries).ConfigureAwait(false));
        foreach (var link in links)
        {
            var stale = HistoryOf(link).LinkedUnder
                .Where(under => ManyToManyLinks.EndsOf(link).Any(end => HasChanged(end, under.Key, under.Value)));
            Require(link, stale, conflicts);
        }

        bool HasChanged(object? end, LockKey key, FencingToken since) => end is null
            || tracker.HistoryOf(end).FoundChangedUnder.GetValueOrDefault(key) > since
            || (changed.Contains(end) && Retired(tracker.HistoryOf(end).ReadUnder).Any(read => read.Key == key));
    }

    /// <summary>A rewrite of an outdated JSON column is a change to its owner, although that is unchanged.</summary>
    private async Task CheckJsonColumnsAsync(List<CurrentDatabaseRow> conflicts, RowQueries queries)
    {
        if (!entries.Exists(static entry => entry.Metadata.IsMappedToJson()))
        {
            return;
        }

        var columns = TrackedJsonColumn.RewrittenBySave(tracker.Context)
            .Where(column => Retired(HistoryOf(column.Owner).ReadUnder).Any())
            .ToLookup(static column => column.Owner);
        var owners = columns.Select(static owned => owned.Key).ToList();
        var rows = await RowReader.ReadAsync(owners, queries).ConfigureAwait(false);
        var safe = rows.Where(row => row.IsDeleted || row.ConflictsWithEveryUpdate
            || columns[row.Entry].All(column => column.IsUnchangedIn(row)));
        foreach (var owner in owners.Except(safe.Select(static row => row.Entry)))
        {
            Require(owner, HistoryOf(owner).ReadUnder, conflicts);
        }
    }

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
