using System.Collections;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace LockActors.EntityFrameworkCore;

/// <summary>The values of a primary or foreign key, compared as they are sent to the database.</summary>
internal sealed class RowKey(IEnumerable<IProperty> properties, Func<IProperty, object?> valueOf)
{
    private readonly object?[] _values =
    [
        .. properties.Select(property => property.GetTypeMapping().Converter is { } converter
            ? converter.ConvertToProvider(valueOf(property))
            : valueOf(property)),
    ];

    public static RowKey Of(EntityEntry entry, IEnumerable<IProperty> properties) =>
        new(properties, entry.AsUpdateEntry().GetCurrentValue);

    public override bool Equals(object? obj) =>
        obj is RowKey other && StructuralComparisons.StructuralEqualityComparer.Equals(_values, other._values);

    public override int GetHashCode() => StructuralComparisons.StructuralEqualityComparer.GetHashCode(_values);
}
