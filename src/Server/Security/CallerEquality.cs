using LockActors.Wire;

namespace LockActors.Server.Security;

/// <summary>Keys of one name that may do the same are those of one caller, which is how a key is rotated.</summary>
internal static class CallerEquality
{
    /// <summary>The names that several callers have.</summary>
    public static IEnumerable<string> AmbiguousNames(IEnumerable<ApiKeyEntry> keys) => keys
        .GroupBy(static key => key.Name, StringComparer.Ordinal)
        .Where(static same => same.DistinctBy(Of).Count() > 1)
        .Select(static same => same.Key);

    /// <summary>The caller that a key belongs to: for what is kept or counted for each.</summary>
    public static string Of(ApiKeyEntry key)
    {
        var prefixes = key.Prefixes.Distinct().Order(StringComparer.Ordinal).Select(Uri.EscapeDataString);
        var name = key.Name.Replace("%", "%25", StringComparison.Ordinal).Replace(" ", "%20", StringComparison.Ordinal);
        return $"{name} {key.Role} {string.Join(' ', prefixes)}";
    }

    /// <summary>The caller by its name alone where that tells it apart: so it stays the same when its role or prefixes
    /// change, and on servers of earlier releases.</summary>
    public static string NameOf(ApiKeyEntry key) => key.HasAmbiguousName ? $"\0{Of(key)}" : key.Name;
}
