using System.Collections;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.ChangeTracking.Internal;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Update;

namespace LockActors.EntityFrameworkCore;

/// <summary>Follows the navigations of entities, without change detection or lazy loading.</summary>
internal static class EntityGraph
{
    public static List<EntityEntry> Entries(DbContext context)
    {
        using var passive = new PassiveTracking(context);
        return [.. context.ChangeTracker.Entries()];
    }

    public static IUpdateEntry AsUpdateEntry(this EntityEntry entry) => entry.GetInfrastructure();

    /// <summary>Makes the values of a modified entity its original ones, as a save does. Attach would reset the
    /// elements of its complex collections.</summary>
    public static void AcceptChanges(this EntityEntry entry) => entry.GetInfrastructure().AcceptChanges();

    /// <summary>Whether the context keeps the original values of all properties.</summary>
    public static bool HasOriginalValues(this EntityEntry entry) =>
        entry.Metadata.GetChangeTrackingStrategy() != ChangeTrackingStrategy.ChangingAndChangedNotifications;

    /// <summary>Sets the original and the current value of a property, without a change of state.</summary>
    public static void SetUnmodified(this EntityEntry entry, IProperty property, object? value)
    {
        entry.GetInfrastructure().SetProperty(property, value, isMaterialization: false, setModified: false);
        if (entry.HasOriginalValues())
        {
            entry.AsUpdateEntry().SetOriginalValue(property, value);
        }
    }

    /// <summary>Removes a detached entity from all navigations, as the context does after a delete. Passing through
    /// the state Deleted would raise an event on which the application may act.</summary>
    public static void UnlinkAsDeleted(this EntityEntry entry) => entry.Context.GetService<INavigationFixer>()
        .StateChanged(entry.GetInfrastructure(), oldState: EntityState.Deleted, fromQuery: false);

    /// <summary>The tracked entity that a foreign key refers to, or null.</summary>
    public static object? PrincipalOf(this EntityEntry entry, IForeignKey foreignKey) =>
        FindPrincipal(entry, foreignKey)?.Entity;

    /// <summary>The tracked entity that an owned one belongs to, at any depth; otherwise the entity itself.</summary>
    public static object RootOwner(this EntityEntry entry) =>
        entry.Metadata.FindOwnership() is { } ownership && FindPrincipal(entry, ownership) is { } owner
            ? owner.ToEntityEntry().RootOwner()
            : entry.Entity;

    public static HashSet<object> ToIdentitySet(this IEnumerable<object> entities) =>
        new(entities, ReferenceEqualityComparer.Instance);

    public static IEnumerable<INavigationBase> AllNavigations(this IEntityType type) =>
        type.GetNavigations().Concat<INavigationBase>(type.GetSkipNavigations())
            .Where(static navigation => !navigation.IsShadowProperty());

    /// <summary>The objects that a navigation or a complex property refers to.</summary>
    public static IEnumerable<object> TargetsOf(this IPropertyBase member, object instance) =>
        member.ItemsIn(member.GetGetter().GetClrValue(instance));

    public static IEnumerable<object> ItemsIn(this IPropertyBase member, object? value) => value switch
    {
        null => [],
        IEnumerable items when member.IsCollection => items.OfType<object>(),
        _ => [value],
    };

    /// <summary>The entities that tracked ones refer to, but that the context does not track.</summary>
    public static HashSet<object> UndetectedEntities(DbContext context)
    {
        using var passive = new PassiveTracking(context);
        var entries = context.ChangeTracker.Entries().ToList();
        var tracked = entries.Select(static entry => entry.Entity).ToIdentitySet();
        var undetected = new HashSet<object>(ReferenceEqualityComparer.Instance);
        var open = new Stack<(object Entity, IEntityType Type)>(
            entries.Select(static entry => (entry.Entity, entry.Metadata)));
        while (open.TryPop(out var source))
        {
            foreach (var navigation in source.Type.AllNavigations())
            {
                foreach (var target in navigation.TargetsOf(source.Entity))
                {
                    if (!tracked.Contains(target) && undetected.Add(target))
                    {
                        var type = context.Model.FindRuntimeEntityType(target.GetType());
                        open.Push((target, type ?? navigation.TargetEntityType));
                    }
                }
            }
        }

        return undetected;
    }

    /// <summary>The entities whose tracked parent no longer has them in its navigation.</summary>
    public static IEnumerable<EntityEntry> Orphans(List<EntityEntry> entries)
    {
        var childrenByNavigation =
            from child in entries
            from foreignKey in child.Metadata.GetForeignKeys()
            where foreignKey.PrincipalToDependent?.IsShadowProperty() == false
            group child by foreignKey.PrincipalToDependent!;
        return
            from children in childrenByNavigation
            let foreignKey = children.Key.ForeignKey
            let byParent = children.ToLookup(child => RowKey.Of(child, foreignKey.Properties))
            from parent in entries
            where foreignKey.PrincipalEntityType.IsAssignableFrom(parent.Metadata)
            let listed = children.Key.TargetsOf(parent.Entity).ToIdentitySet()
            from child in byParent[RowKey.Of(parent, foreignKey.PrincipalKey.Properties)]
            where !listed.Contains(child.Entity)
            select child;
    }

    private static InternalEntityEntry? FindPrincipal(EntityEntry entry, IForeignKey foreignKey) =>
        entry.GetInfrastructure().StateManager.FindPrincipal(entry.GetInfrastructure(), foreignKey);
}
