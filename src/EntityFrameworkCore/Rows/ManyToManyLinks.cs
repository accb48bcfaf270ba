using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace LockActors.EntityFrameworkCore;

/// <summary>Gives each item of a many-to-many collection a placeholder object. It represents the link's join entity,
/// which does not exist until the context detects the link.</summary>
internal static class ManyToManyLinks
{
    private static readonly ConditionalWeakTable<object, ConditionalWeakTable<object, object>> ByCollection = [];

    /// <summary>The placeholders of a join entity, one for each direction. Other entities have none.</summary>
    public static IEnumerable<object> PlaceholdersOf(EntityEntry entry) =>
        from foreignKey in entry.Metadata.GetForeignKeys()
        from navigation in foreignKey.GetReferencingSkipNavigations()
        let collection = CollectionOf(navigation, entry.PrincipalOf(foreignKey))
        let item = entry.PrincipalOf(navigation.Inverse.ForeignKey)
        where collection is not null && item is not null
        select Placeholder(collection, item);

    /// <summary>The two entities that a join entity links, with null for one that is no longer tracked.</summary>
    public static IEnumerable<object?> EndsOf(EntityEntry link) => link.Metadata.GetForeignKeys()
        .Where(static foreignKey => foreignKey.GetReferencingSkipNavigations().Any()).Select(link.PrincipalOf);

    /// <summary>The placeholders of the added links that the context has not detected.</summary>
    public static IEnumerable<object> WithoutJoinEntity(List<EntityEntry> entries) =>
        InCollections(entries).Except(entries.SelectMany(PlaceholdersOf));

    /// <summary>The join entities whose links have left a collection.</summary>
    public static IEnumerable<EntityEntry> Orphans(List<EntityEntry> entries)
    {
        var listed = InCollections(entries).ToHashSet();
        return entries.Where(entry => !listed.IsSupersetOf(PlaceholdersOf(entry)));
    }

    private static IEnumerable<object> InCollections(List<EntityEntry> entries) =>
        from entry in entries
        from navigation in entry.Metadata.GetSkipNavigations()
        let collection = CollectionOf(navigation, entry.Entity)
        from item in navigation.ItemsIn(collection)
        select Placeholder(collection, item);

    private static object? CollectionOf(ISkipNavigation navigation, object? entity) =>
        entity is null || navigation.IsShadowProperty() ? null : navigation.GetGetter().GetClrValue(entity);

    private static object Placeholder(object collection, object item) =>
        ByCollection.GetOrCreateValue(collection).GetOrCreateValue(item);
}
