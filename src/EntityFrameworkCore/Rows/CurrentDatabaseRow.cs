using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace LockActors.EntityFrameworkCore;

/// <summary>The row of a tracked entity, as the database has it now.</summary>
/// <param name="entry">The entity.</param>
/// <param name="values">The values of the row, with its JSON arrays; null if it was deleted.</param>
internal sealed class CurrentDatabaseRow(EntityEntry entry, Dictionary<IPropertyBase, object?>? values)
{
    public EntityEntry Entry => entry;

    public bool IsDeleted => values is null;

    public List<RowValues.Difference> Differences { get; } =
        values is null ? [] : [.. RowValues.DifferencesFromOriginal(entry, member => values![member])];

    /// <summary>Whether a concurrency token has changed. Entity Framework Core reports that itself.</summary>
    public bool IsConcurrencyConflict =>
        Differences.Exists(static one => one.Member is IProperty { IsConcurrencyToken: true });

    /// <summary>Whether the entity's current value of a member is not the stored one.</summary>
    public bool DiffersIn(IPropertyBase member) => values is null
        || RowValues.Differences(member, entry.AsUpdateEntry().GetCurrentValue(member), values[member]).Any();

    /// <returns>Whether that has changed the entity.</returns>
    public bool CopyToEntity()
    {
        var changed = RowValues.MembersOf(entry.Metadata)
            .Where(member => !(member is IProperty property && property.IsKey()) && DiffersIn(member))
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
}
