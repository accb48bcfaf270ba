using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace LockActors.EntityFrameworkCore;

/// <summary>Detaches the entities whose rows another holder has deleted, and fails the save that follows a change to
/// one of them. The context would ignore that change.</summary>
internal sealed class DeletedEntityGuard(DbContext context)
{
    private readonly ConditionalWeakTable<object, Snapshot> _snapshots = [];

    /// <summary>Keeps the latest ones alive, because an application may change one and drop it before it saves. The
    /// earlier ones are guarded while the application refers to them.</summary>
    private readonly List<EntityEntry> _latest = [];

    /// <summary>The entry of an untracked object. ChangeTracker.Clear() raises no event, but discards it.</summary>
    private EntityEntry? _clearMarker;

    public void Detach(List<EntityEntry> entries)
    {
        if (entries.Count == 0)
        {
            return;
        }

        ForgetIfCleared();
        _clearMarker ??= NewClearMarker();
        EntityDetacher.Detach(context, entries);
        _latest.Clear();
        _latest.AddRange(entries);
        entries.ForEach(Watch);
    }

    public void Forget(object entity) => _snapshots.Remove(entity);

    /// <summary>Reports each change once, because an application cannot reload or detach the entity.</summary>
    public void ThrowIfChanged()
    {
        ForgetIfCleared();
        var changed = _snapshots.Where(one => IsChanged(one.Value)).Select(static one => one.Value.Entry).ToList();
        if (changed.Count > 0)
        {
            changed.ForEach(Watch);
            throw new DbUpdateConcurrencyException(
                $"A {changed[0].Metadata.DisplayName()} was changed, but another holder of its lock has deleted or "
                + "replaced it. Nothing was saved. Query for it again after FenceAsync.",
                changed.ConvertAll(EntityGraph.AsUpdateEntry));
        }
    }

    /// <summary>The context itself may unlink an entity that it still tracks, so only a deleted one counts.</summary>
    private bool IsChanged(Snapshot snapshot) =>
        snapshot.HasChanged || snapshot.Unlinked.Any(entity => _snapshots.TryGetValue(entity, out _));

    private void Watch(EntityEntry entry) => _snapshots.AddOrUpdate(entry.Entity, new(entry));

    private EntityEntry? NewClearMarker() => context.Model.GetEntityTypes()
        .Where(static type => !type.HasSharedClrType && !type.ClrType.IsAbstract && type.FindPrimaryKey() is not null)
        .Select(type => context.Entry(RuntimeHelpers.GetUninitializedObject(type.ClrType)))
        .FirstOrDefault();

    private void ForgetIfCleared()
    {
        if (_clearMarker is { } marker && context.Entry(marker.Entity).AsUpdateEntry() != marker.AsUpdateEntry())
        {
            _clearMarker = null;
            _snapshots.Clear();
            _latest.Clear();
        }
    }

    private sealed class Snapshot(EntityEntry entry)
    {
        private readonly List<(IProperty Property, object? Value)> _values =
            [.. ValuesOf(entry.Metadata, entry.Entity)];

        private readonly HashSet<object> _related = RelatedTo(entry).ToIdentitySet();

        public EntityEntry Entry => entry;

        public bool HasChanged => !_related.IsSupersetOf(RelatedTo(entry))
            || !Matches([.. ValuesOf(entry.Metadata, entry.Entity)]);

        /// <summary>The entities that have left its navigations.</summary>
        public IEnumerable<object> Unlinked => _related.Except(RelatedTo(entry), _related.Comparer);

        private static IEnumerable<object> RelatedTo(EntityEntry entry) =>
            entry.Metadata.AllNavigations().SelectMany(navigation => navigation.TargetsOf(entry.Entity));

        private static IEnumerable<(IProperty, object?)> ValuesOf(ITypeBase type, object instance) =>
            type.GetProperties().Where(static property => !property.IsShadowProperty())
                .Select(one => (one, one.GetValueComparer().Snapshot(one.GetGetter().GetClrValue(instance))))
                .Concat(type.GetComplexProperties().SelectMany(complex =>
                    complex.TargetsOf(instance).SelectMany(part => ValuesOf(complex.ComplexType, part))));

        private bool Matches(List<(IProperty Property, object? Value)> values) => values.Count == _values.Count
            && _values.Zip(values).All(static pair => pair.First.Property == pair.Second.Property
                && !RowValues.Differences(pair.First.Property, pair.First.Value, pair.Second.Value).Any());
    }
}
