using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace LockActors.EntityFrameworkCore;

/// <summary>The save of an entity whose concurrency token another holder has changed. It neither checks that token nor
/// overwrites a column of that holder, as when it writes only a derived table.</summary>
/// <param name="entry">The entity.</param>
/// <param name="incoming">The stored values that the entity lacks, and that the save leaves alone.</param>
internal sealed class RowMerge(EntityEntry entry, List<RowValues.Difference> incoming)
{
    public object Entity => entry.Entity;

    /// <param name="row">A row that <see cref="RowChangeDetector"/> has examined.</param>
    /// <returns>Null if the save of the row is not a merge.</returns>
    public static RowMerge? Of(CurrentDatabaseRow row)
    {
        if (row.Entry.State != EntityState.Modified || !row.ChangedTokens.Any() || row.ConflictsWithSave)
        {
            return null;
        }

        var update = row.Entry.AsUpdateEntry();
        var written = RowValues.DifferencesFromOriginal(row.Entry, update.GetCurrentValue)
            .Select(static one => one.Member)
            .Concat(row.Entry.Metadata.GetFlattenedProperties().Where(update.IsModified))
            .SelectMany(WithContainers)
            .ToHashSet();
        var members = RowValues.MembersOf(row.Entry.Metadata).Except(row.ChangedTokens)
            .Where(static member => !(member is IProperty property && property.IsKey()));
        return row.Differences.Exists(one => !one.IsRounding && IsWritten(one))
            ? null
            : new(row.Entry, [.. members.Where(row.DiffersIn).SelectMany(IncomingOf)]);

        bool IsWritten(RowValues.Difference difference) => written.Contains(ColumnOf(difference.Member));

        // An entity with change notifications may have no original values, so the current ones are compared.
        IEnumerable<RowValues.Difference> IncomingOf(IPropertyBase member)
        {
            var whole = new RowValues.Difference(member, update.GetCurrentValue(member), row.ValueOf(member));
            return IsWritten(whole)
                ? RowValues.Differences(member, whole.Known, whole.Found)
                    .Where(part => part.Member is IProperty && !IsWritten(part))
                : [whole];
        }
    }

    /// <summary>Gives the entity the other holder's values, because it counts as current once it is saved. A value that
    /// an interceptor or the database has set during the save stays.</summary>
    public void Complete()
    {
        var isAccepted = entry.State == EntityState.Unchanged;
        foreach (var (member, known, found) in entry.State == EntityState.Detached ? [] : incoming)
        {
            if (!RowValues.Differences(member, known, entry.AsUpdateEntry().GetCurrentValue(member)).Any())
            {
                RowValues.Set(entry, member, found);
                if (member is IProperty property)
                {
                    entry.AcceptValue(property);
                }
            }
        }

        if (isAccepted && incoming.Count > 0)
        {
            entry.State = EntityState.Modified;
            entry.AcceptChanges();
        }
    }

    private static IEnumerable<IPropertyBase> WithContainers(IPropertyBase member) =>
        member.DeclaringType is IComplexType type ? [member, .. WithContainers(type.ComplexProperty)] : [member];

    /// <summary>A JSON column is written as a whole, so it stands for all of its members.</summary>
    private static IPropertyBase ColumnOf(IPropertyBase member) =>
        member.DeclaringType is IComplexType type && type.IsMappedToJson() ? ColumnOf(type.ComplexProperty) : member;
}
