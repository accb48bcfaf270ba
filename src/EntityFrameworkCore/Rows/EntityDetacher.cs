using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace LockActors.EntityFrameworkCore;

/// <summary>Removes entities from a context and from their parents, without causing a change that a save would write.
/// </summary>
internal static class EntityDetacher
{
    public static void Detach(DbContext context, List<EntityEntry> entries)
    {
        var leaving = entries.Select(static entry => entry.Entity).ToIdentitySet();
        var staying = EntityGraph.Entries(context).FindAll(entry => !leaving.Contains(entry.Entity));
        var references = staying.SelectMany(static entry => entry.Metadata.GetForeignKeys()
            .Select(foreignKey => (foreignKey.PrincipalKey, RowKey.Of(entry, foreignKey.Properties)))).ToHashSet();
        var byIsReferenced = entries.ToLookup(entry =>
            entry.Metadata.GetKeys().Any(key => references.Contains((key, RowKey.Of(entry, key.Properties)))));

        // Deleting these would delete or change their dependents, whose rows may have another principal by now.
        foreach (var entry in byIsReferenced[true])
        {
            entry.State = EntityState.Detached;
        }

        var detached = byIsReferenced[true].Select(static entry => entry.Entity).ToIdentitySet();
        staying.ForEach(parent => RemoveChildren(parent, detached));

        foreach (var entry in byIsReferenced[false])
        {
            entry.State = EntityState.Detached;
            entry.UnlinkAsDeleted();
        }
    }

    private static void RemoveChildren(EntityEntry parent, HashSet<object> children)
    {
        var links =
            from navigation in parent.Metadata.AllNavigations()
            where navigation is not INavigation { IsOnDependent: true }
            from child in navigation.TargetsOf(parent.Entity)
            where children.Contains(child)
            select (navigation, child);
        foreach (var (navigation, child) in links.ToList())
        {
            if (navigation.IsCollection)
            {
                navigation.GetCollectionAccessor()!.Remove(parent.Entity, child);
            }
            else
            {
                parent.Member(navigation).CurrentValue = null;
            }
        }
    }
}
