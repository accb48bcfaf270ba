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
            .Concat(row.WrittenProperties)
            .SelectMany(WithContainers)
            .ToHashSet();
        if (row.Differences.Exists(one => !one.IsRounding && IsComparable(one) && IsWritten(one)))
        {
            return null;
        }

        // An entity with change notifications may have no original values, so the current ones are compared.
        var incoming = RowValues.MembersOf(row.Entry.Metadata)
            .SelectMany(member => RowValues.Differences(member, update.GetCurrentValue(member), row.ValueOf(member)))
            .Where(one => MayBeSet(one.Member) && IsComparable(one) && !IsWritten(one));
        return new(row.Entry, [.. incoming]);

        bool IsWritten(RowValues.Difference difference) => written.Contains(ColumnOf(difference.Member));
    }

    /// <summary>Gives the entity the other holder's values, because it counts as current once it is saved. A value that
    /// an interceptor or the database has set during the save stays.</summary>
    public void Complete()
    {
        foreach (var (member, known, found) in entry.State == EntityState.Detached ? [] : incoming)
        {
            if (!RowValues.Differences(member, known, entry.AsUpdateEntry().GetCurrentValue(member)).Any())
            {
                entry.SetUnmodified((IProperty)member, found);
            }
        }
    }

    /// <summary>A token must still conflict, and a foreign key would clear a navigation that is in use.</summary>
    private static bool MayBeSet(IPropertyBase member) => member is IProperty { IsConcurrencyToken: false } property
        && !property.IsKey() && !property.IsForeignKey() && !property.DeclaringType.IsMappedToJson();

    /// <summary>A converted class without a value comparer differs even from its own copy.</summary>
    private static bool IsComparable(RowValues.Difference difference) =>
        difference is not { Member: IProperty property, Known: not null, Found: { } found }
        || property.GetTypeMapping().Converter is not { } converter
        || property.GetValueComparer().Equals(found, converter.ConvertFromProvider(converter.ConvertToProvider(found)));

    private static IEnumerable<IPropertyBase> WithContainers(IPropertyBase member) =>
        member.DeclaringType is IComplexType type ? [member, .. WithContainers(type.ComplexProperty)] : [member];

    /// <summary>A JSON column is written as a whole, so it stands for all of its members.</summary>
    private static IPropertyBase ColumnOf(IPropertyBase member) =>
        member.DeclaringType is IComplexType type && type.IsMappedToJson() ? ColumnOf(type.ComplexProperty) : member;
}
