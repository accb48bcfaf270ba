using LockActors.Wire;

namespace LockActors.Server.Security;

/// <summary>Decides which API keys belong to the same caller: keys with the same name, role and prefixes, as during key
/// rotation.</summary>
internal static class ApiKeyIdentityComparer
{
    /// <summary>The names that several callers have.</summary>
    public static IEnumerable<string> AmbiguousNames(IEnumerable<ApiKeyEntry> keys) => keys
        .GroupBy(static key => key.Name, StringComparer.Ordinal)
        .Where(static same => same.DistinctBy(Of).Count() > 1)
        .Select(static same => same.Key);

    /// <summary>Returns the identity of a key's caller, for per-caller state and counters.</summary>
    public static string Of(ApiKeyEntry key)
    {
        var prefixes = key.Prefixes.Distinct().Order(StringComparer.Ordinal).Select(Uri.EscapeDataString);
        var name = key.Name.Replace("%", "%25", StringComparison.Ordinal).Replace(" ", "%20", StringComparison.Ordinal);
        return $"{name} {key.Role} {string.Join(' ', prefixes)}";
    }

    /// <summary>Returns the entry of an application's user, whose identity is neither another user's nor a key's.
    /// </summary>
    public static ApiKeyEntry EntryOfUser(string id, ApiRole role) => new() { Name = $"\0\0{id}", Role = role };

    /// <summary>Returns just the caller's name if that is unambiguous, so that the identity survives a change of role
    /// or prefixes and is the same on servers that know callers only by name.</summary>
    public static string NameOf(ApiKeyEntry key) => key.HasAmbiguousName ? $"\0{Of(key)}" : key.Name;
}
