using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace LockActors.EntityFrameworkCore;

/// <summary>The row of a tracked entity, as the database has it now.</summary>
/// <param name="entry">The entity.</param>
/// <param name="values">The values of the row, with its owned JSON objects; null if it was deleted.</param>
internal sealed class CurrentDatabaseRow(EntityEntry entry, Dictionary<IPropertyBase, object?>? values)
{
    public EntityEntry Entry => entry;

    public bool IsDeleted => values is null;

    public List<RowValues.Difference> Differences { get; } =
        values is null ? [] : [.. RowValues.DifferencesFromOriginal(entry, member => values![member])];

    /// <summary>Whether every table of the entity has a changed token, so that any update of it fails.</summary>
    public bool ConflictsWithEveryUpdate => ChangedTokens.Any()
        && !entry.Metadata.GetTableMappings().Select(static one => one.Table).Except(TablesOf(ChangedTokens)).Any();

    /// <summary>Whether Entity Framework Core will report a conflict for the entity's unsaved change. It checks a token
    /// only if it writes that token's table.</summary>
    public bool ConflictsWithSave => ConflictsWithEveryUpdate
        || TablesOf(ChangedTokens).Intersect(TablesOf(WrittenProperties)).Any();

    public IEnumerable<IProperty> ChangedTokens =>
        Differences.Select(static one => one.Member).OfType<IProperty>().Where(static one => one.IsConcurrencyToken);

    public IEnumerable<IProperty> WrittenProperties => entry.Metadata.GetFlattenedProperties()
        .Where(property => entry.State == EntityState.Deleted || entry.AsUpdateEntry().IsModified(property));

    /// <summary>The stored value of a member, or null if the row was deleted.</summary>
    public object? ValueOf(IPropertyBase member) => values?[member];

    /// <summary>Whether the entity's current value of a member is not the stored one.</summary>
    public bool DiffersIn(IPropertyBase member) => values is null
        || RowValues.Differences(member, entry.AsUpdateEntry().GetCurrentValue(member), values[member]).Any();

    /// <summary>Copies all values but the concurrency tokens, whose conflicts the application must still see.</summary>
    /// <returns>Whether that has changed the entity.</returns>
    public bool CopyToEntity()
    {
        var changed = RowValues.MembersOf(entry.Metadata)
            .Where(static member => !(member is IProperty property && property.IsKey()))
            .Except(ChangedTokens)
            .Where(DiffersIn)
            .ToList();
        foreach (var member in changed)
        {
            if (member is IProperty property)
            {
                entry.CurrentValues[property] = values![member];
            }
            else
            {
                entry.Member(member).CurrentValue = values![member];
            }
        }

        if (changed.Count > 0)
        {
            entry.State = EntityState.Modified;
            entry.AcceptChanges();
        }

        return changed.Count > 0;
    }

    private static IEnumerable<ITable> TablesOf(IEnumerable<IProperty> properties) =>
        properties.SelectMany(static one => one.GetTableColumnMappings()).Select(static one => one.Column.Table);
}
