using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace LockActors.EntityFrameworkCore;

/// <summary>The owned entities that a context tracks for one JSON column of one row.</summary>
internal sealed class TrackedJsonColumn(EntityEntry owner, INavigation column, List<EntityEntry> parts)
{
    private readonly List<EntityEntry> _changed = parts.FindAll(static part => part.State != EntityState.Unchanged);

    public EntityEntry Owner => owner;

    /// <summary>Only a change to a single property is certain to leave the rest of the column alone.</summary>
    private bool IsRewritten => _changed switch
    {
        [] => false,
        [{ State: EntityState.Modified } part] => part.Properties.Count(static one => one.IsModified) > 1,
        _ => true,
    };

    /// <summary>The columns of existing rows in which the next save may overwrite more than it has changed.</summary>
    public static IEnumerable<TrackedJsonColumn> RewrittenBySave(DbContext context)
    {
        var byIsJson = EntityGraph.Entries(context).ToLookup(static entry => entry.Metadata.IsMappedToJson());
        var byColumn = byIsJson[true].ToLookup(static part => LocationOf(part, ColumnOf(part.Metadata)));
        return
            from owner in byIsJson[false]
            where owner.State is EntityState.Unchanged or EntityState.Modified
            from column in owner.Metadata.OwnedJson()
            let tracked = new TrackedJsonColumn(owner, column, [.. byColumn[LocationOf(owner, column)]])
            where tracked.IsRewritten
            select tracked;
    }

    /// <summary>Whether the stored objects that the save rewrites are those which the context read or saved, in any
    /// order.</summary>
    public bool IsUnchangedIn(CurrentDatabaseRow row)
    {
        var rewritten = RewrittenTypeIn(column);
        var known = parts.FindAll(part => part.State != EntityState.Added && IsWithin(part.Metadata, rewritten));
        var found = ObjectsIn(column, row.ValueOf(column)).Where(one => IsWithin(one.Type, rewritten));
        foreach (var (type, stored) in found)
        {
            var index = known.FindIndex(part => part.Metadata == type && OriginalValuesMatch(part, stored));
            if (index < 0)
            {
                return false;
            }

            known.RemoveAt(index);
        }

        return known.Count == 0;
    }

    /// <summary>The type of the innermost object, or of the outermost array, that contains all changes.</summary>
    private IEntityType RewrittenTypeIn(INavigation navigation)
    {
        var inner = navigation.TargetEntityType.Owned()
            .FirstOrDefault(nested => _changed.TrueForAll(part => IsWithin(part.Metadata, nested.TargetEntityType)));
        return inner is null || navigation.IsCollection ? navigation.TargetEntityType : RewrittenTypeIn(inner);
    }

    private static bool IsWithin(IEntityType type, IEntityType outer) => type == outer || type.IsInOwnershipPath(outer);

    private static bool OriginalValuesMatch(EntityEntry part, object stored) => RowValues.DifferencesFromOriginal(
        part,
        member => member.IsShadowProperty()
            ? part.OriginalValues[member.Name]
            : member.GetGetter().GetClrValue(stored)).All(IsSameJson);

    /// <summary>A provider or a converter can round a value, and a converted class may have no comparer.</summary>
    private static bool IsSameJson(RowValues.Difference difference) =>
        difference is { Member: IProperty property, Known: { } known, Found: { } found }
        && (property.GetJsonValueReaderWriter() ?? property.GetTypeMapping().JsonValueReaderWriter) is { } writer
        && writer.ToJsonString(known) == writer.ToJsonString(found);

    private static IEnumerable<(IEntityType Type, object Value)> ObjectsIn(INavigation navigation, object? value) =>
        navigation.ItemsIn(value).SelectMany(item => navigation.TargetEntityType.Owned()
            .SelectMany(nested => ObjectsIn(nested, nested.GetGetter().GetClrValue(item)))
            .Prepend((navigation.TargetEntityType, item)));

    private static INavigation ColumnOf(IEntityType type)
    {
        var navigation = type.FindOwnership()!.PrincipalToDependent!;
        return navigation.DeclaringEntityType.IsMappedToJson() ? ColumnOf(navigation.DeclaringEntityType) : navigation;
    }

    /// <summary>The key of each part begins with that of the row.</summary>
    private static (INavigation Column, RowKey Row) LocationOf(EntityEntry entry, INavigation column)
    {
        var key = entry.Metadata.FindPrimaryKey()!.Properties.Take(column.ForeignKey.Properties.Count);
        return (column, RowKey.Of(entry, key));
    }
}
