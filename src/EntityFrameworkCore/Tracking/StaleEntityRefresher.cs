using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace LockActors.EntityFrameworkCore;

/// <summary>Brings the entities of earlier acquisitions of a lock up to date for a new one. A query returns them as
/// they are tracked, so it would hide the writes of any holder in between.</summary>
/// <remarks>An entity that is not brought up to date keeps its earlier token, so its save is checked.</remarks>
internal sealed class StaleEntityRefresher(
    DbContextFenceTracker tracker, FencedAcquisition fence, ContextChanges changes)
{
    private readonly SortedSet<string> _changedTypes = new(StringComparer.Ordinal);
    private readonly HashSet<object> _deleted = new(ReferenceEqualityComparer.Instance);
    private readonly List<EntityEntry> _unsavedElements = changes.Entries.FindAll(
        entry => changes.Unsaved.Contains(entry.Entity) && OwnedJsonCollections.IsElement(entry.Metadata));

    /// <summary>The latest earlier token. While the fence table accepts it, the lock has had no other holder.</summary>
    public FencingToken? PreviousToken => Dependencies.Max(EarlierToken);

    private IEnumerable<Dictionary<LockKey, FencingToken>> Dependencies =>
        changes.Entries.Select(static entry => entry.Entity).Concat(changes.Undetected)
            .Select(tracker.HistoryOf)
            .SelectMany(static history => new[] { history.ReadUnder, history.ChangedUnder });

    /// <param name="accepted">The previous token if the fence table has accepted it, or null.</param>
    public async Task RefreshAsync(FencingToken? accepted, RowQueries queries)
    {
        foreach (var tokens in accepted is null ? [] : Dependencies.Where(one => EarlierToken(one) == accepted))
        {
            tokens[fence.Key] = fence.Token;
        }

        var stale = changes.Entries.FindAll(entry =>
            entry.State != EntityState.Added && EarlierToken(tracker.HistoryOf(entry.Entity).ReadUnder) is not null);

        // This stays so for a row that cannot be read.
        stale.ForEach(entry => tracker.HistoryOf(entry.Entity).JsonArraysStaleUnder = fence.Key);
        using var passive = new PassiveTracking(tracker.Context);
        var rows = await RowReader.ReadAsync(stale, queries).ConfigureAwait(false);
        await RecordChangedLinkEndsAsync(rows, queries).ConfigureAwait(false);
        rows.ForEach(Reload);
        rows.FindAll(static row => !row.IsDeleted).ForEach(row => KeepEmptyParts(row.Entry));
        var deleted = changes.Entries.FindAll(entry => _deleted.Contains(entry.Entity));
        _changedTypes.UnionWith(deleted.Select(static entry => entry.Metadata.DisplayName()));
        tracker.Deleted.Detach(deleted);

        // An owned entity is part of its owner, so an application does not expect to query for a new one.
        var owners = rows.Where(static row => !row.IsDeleted).Select(static row => row.Entry)
            .Where(static entry => !entry.Metadata.IsOwned() && entry.Metadata.Owned().Any())
            .Where(static entry => entry.State != EntityState.Deleted);
        foreach (var query in KeyQuery.For(owners).SelectMany(static one => one.SplitToMatchOnlyOwnRows()))
        {
            await queries.ListAsync(query.Entities()).ConfigureAwait(false);
        }

        if (_changedTypes.Count > 0)
        {
            FenceLog.Of(tracker.Context).EntitiesReloaded(fence.Key.Value, string.Join(", ", _changedTypes));
        }
    }

    /// <summary>Records which linked entities another holder changed, before the reload overwrites the evidence.
    /// </summary>
    private async Task RecordChangedLinkEndsAsync(List<CurrentDatabaseRow> rows, RowQueries queries)
    {
        if (changes.Unsaved.Concat(changes.UndetectedLinks).Any(one => tracker.HistoryOf(one).LinkedUnder.Count > 0))
        {
            var unchanged = await RowChangeDetector.FindUnchangedAsync(rows, queries).ConfigureAwait(false);
            foreach (var row in rows.Where(row => !unchanged.Contains(row.Entry.Entity)))
            {
                tracker.HistoryOf(row.Entry.Entity).FoundChangedUnder[fence.Key] = fence.Token;
            }
        }
    }

    private void Reload(CurrentDatabaseRow row)
    {
        var entry = row.Entry;
        ReloadJsonArrays(row);

        // Explicit and lazy loading then find the rows that another holder has inserted. Loading them now would undo
        // the filter of an Include.
        foreach (var navigation in entry.Navigations.Where(static one => !one.Metadata.TargetEntityType.IsOwned()))
        {
            navigation.IsLoaded &= navigation is ReferenceEntry { CurrentValue: not null };
        }

        if (changes.Unsaved.Contains(entry.Entity) || row.ConflictsWithEveryUpdate)
        {
            return;
        }

        MarkCurrent(entry.Entity);
        if (row.IsDeleted)
        {
            _deleted.Add(entry.Entity);
        }
        else if (row.CopyToEntity())
        {
            _changedTypes.Add(entry.Metadata.DisplayName());
        }
    }

    /// <summary>An owned entity in its owner's table looks deleted while all of its columns are null.</summary>
    private void KeepEmptyParts(EntityEntry owner)
    {
        foreach (var navigation in owner.Metadata.Owned().Where(static one => !one.IsCollection))
        {
            if (owner.Reference(navigation).TargetEntry is { } part
                && !part.Metadata.IsMappedToJson() && part.Metadata.GetTableName() == owner.Metadata.GetTableName()
                && part.Properties.All(static one =>
                    one.CurrentValue is null || one.Metadata.IsKey() || one.Metadata.IsConcurrencyToken)
                && _deleted.Remove(part.Entity))
            {
                KeepEmptyParts(part);
            }
        }
    }

    /// <summary>The elements of a changed array are detached, and the query for its owner tracks the new
    /// ones.</summary>
    private void ReloadJsonArrays(CurrentDatabaseRow row)
    {
        var isUnsaved = HasUnsavedElement(row.Entry);
        tracker.HistoryOf(row.Entry.Entity).JsonArraysStaleUnder = isUnsaved ? fence.Key : default(LockKey?);
        foreach (var array in isUnsaved ? [] : OwnedJsonCollections.Of(row.Entry.Metadata))
        {
            var content = OwnedJsonCollections.ContentOf(array, row.Entry.Entity).ToList();
            content.ForEach(MarkCurrent);
            if (row.DiffersIn(array))
            {
                _deleted.UnionWith(content);
                _changedTypes.Add(array.TargetEntityType.DisplayName());
            }
        }
    }

    private bool HasUnsavedElement(EntityEntry owner) => _unsavedElements.Exists(owner.Owns)
        || OwnedJsonCollections.Of(owner.Metadata)
            .SelectMany(array => OwnedJsonCollections.ContentOf(array, owner.Entity))
            .Any(changes.Undetected.Contains);

    private void MarkCurrent(object entity)
    {
        var history = tracker.HistoryOf(entity);
        history.ReadUnder[fence.Key] = fence.Token;
        history.ChangedUnder.Clear();
    }

    private FencingToken? EarlierToken(Dictionary<LockKey, FencingToken> tokens) =>
        tokens.TryGetValue(fence.Key, out var token) && token != fence.Token ? token : null;
}
