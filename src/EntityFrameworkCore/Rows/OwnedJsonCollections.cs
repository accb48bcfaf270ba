using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace LockActors.EntityFrameworkCore;

/// <summary>Owned collections in JSON columns. Their elements are tracked as entities, but cannot be queried by key, so
/// an array is read and replaced as a whole.</summary>
internal static class OwnedJsonCollections
{
    public static IEnumerable<INavigation> Of(IEntityType type) =>
        type.OwnedJson().Where(static one => one.IsCollection);

    public static IEnumerable<INavigation> OwnedJson(this IEntityType type) =>
        type.Owned().Where(static one => one.TargetEntityType.IsMappedToJson());

    public static IEnumerable<INavigation> Owned(this IEntityType type) =>
        type.GetNavigations().Where(static one => one.ForeignKey.IsOwnership && !one.IsOnDependent);

    /// <summary>Whether a type is that of an element, or of a part of one.</summary>
    public static bool IsElement(IEntityType type) =>
        type.IsMappedToJson() && type.FindOwnership() is { } ownership
        && (!ownership.IsUnique || IsElement(ownership.PrincipalEntityType));

    /// <summary>The key of an element begins with that of its owner.</summary>
    public static bool Owns(this EntityEntry owner, EntityEntry element)
    {
        var key = owner.Metadata.FindPrimaryKey()!.Properties;
        return Of(owner.Metadata).Any(array => element.Metadata.IsInOwnershipPath(array.TargetEntityType)
                || element.Metadata == array.TargetEntityType)
            && RowKey.Of(owner, key).Equals(
                RowKey.Of(element, element.Metadata.FindPrimaryKey()!.Properties.Take(key.Count)));
    }

    /// <summary>The elements of an array, each after its parts.</summary>
    public static IEnumerable<object> ContentOf(INavigation array, object owner) =>
        array.TargetsOf(owner).SelectMany(element =>
            array.TargetEntityType.Owned().SelectMany(part => ContentOf(part, element)).Append(element));
}
