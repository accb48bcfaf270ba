using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace LockActors.EntityFrameworkCore;

/// <summary>Lists and compares the values that make up the row of an entity.</summary>
internal static class RowValues
{
    /// <summary>A database rounds the times that it saves.</summary>
    private static readonly TimeSpan Precision = TimeSpan.FromMicroseconds(1);

    /// <summary>The scalar properties, and the complex ones that scalars cannot describe, because they contain a
    /// collection or can be null.</summary>
    public static IEnumerable<IPropertyBase> MembersOf(IEntityType type) => type.GetProperties().Concat(
        type.GetComplexProperties().SelectMany(IEnumerable<IPropertyBase> (complex) =>
            IsFlat(complex) ? complex.ComplexType.GetFlattenedProperties() : new[] { complex }));

    public static bool HasUndetectedChange(EntityEntry entry) =>
        DifferencesFromOriginal(entry, entry.AsUpdateEntry().GetCurrentValue).Any();

    /// <summary>Compares values with the ones that an entity had when it was read or saved.</summary>
    public static IEnumerable<Difference> DifferencesFromOriginal(
        EntityEntry entry, Func<IPropertyBase, object?> valueOf)
    {
        var hasOriginals = entry.HasOriginalValues();
        return MembersOf(entry.Metadata)
            .Where(member => hasOriginals || member is IProperty { IsConcurrencyToken: true })
            .SelectMany(member => Differences(member, OriginalOf(entry, member), valueOf(member)));
    }

    /// <summary>Compares two values of a scalar property, a complex property or an owned navigation.</summary>
    public static IEnumerable<Difference> Differences(IPropertyBase member, object? known, object? found)
    {
        if (member is IProperty property)
        {
            return Differ(property, known, found) ? [new(member, known, found)] : [];
        }

        var knownItems = member.ItemsIn(known).ToList();
        var foundItems = member.ItemsIn(found).ToList();
        return knownItems.Count != foundItems.Count
            ? [new(member, known, found)]
            : knownItems.Zip(foundItems).SelectMany(pair => PartsOf(member).SelectMany(part => Differences(
                part, part.GetGetter().GetClrValue(pair.First), part.GetGetter().GetClrValue(pair.Second))));
    }

    private static object? OriginalOf(EntityEntry entry, IPropertyBase member) => member is IProperty property
        ? entry.OriginalValues[property]
        : member.GetGetter().GetClrValue(entry.OriginalValues.ToObject());

    private static bool IsFlat(IComplexProperty property) =>
        property is { IsCollection: false, IsNullable: false }
        && property.ComplexType.GetComplexProperties().All(IsFlat);

    private static IEnumerable<IPropertyBase> PartsOf(IPropertyBase member)
    {
        var owned = (member as INavigation)?.TargetEntityType;
        var type = owned ?? (ITypeBase)((IComplexProperty)member).ComplexType;
        IPropertyBase[] parts = [.. type.GetProperties(), .. type.GetComplexProperties(), .. owned?.Owned() ?? []];
        return parts.Where(static part => !part.IsShadowProperty());
    }

    private static bool Differ(IProperty property, object? known, object? found) => (known, found) switch
    {
        (DateTime left, DateTime right) => (left - right).Duration() >= Precision,
        (DateTimeOffset left, DateTimeOffset right) => (left - right).Duration() >= Precision,
        (byte[] left, byte[] right) => !left.AsSpan().SequenceEqual(right),
        _ => !property.GetValueComparer().Equals(known, found),
    };

    internal sealed record Difference(IPropertyBase Member, object? Known, object? Found)
    {
        /// <summary>Whether <see cref="RowChangeDetector"/> has found that the column stores both alike.</summary>
        public bool IsRounding { get; set; }
    }
}
