using LockActors.Monitoring;
using LockActors.Wire;

namespace LockActors.Server.Security;

/// <summary>Decides under which name a client's report of several keys is counted. The name is derived from the key
/// in the path. It begins with a prefix of the caller, or is under no prefix if the keys may be of several tenants.
/// </summary>
internal static class ReportedFamilyResolver
{
    /// <summary>The name of totals that are counted for the key itself.</summary>
    private const string OfKey = "";

    /// <returns>The name of the totals, as <see cref="CallerSummary"/> defines it.</returns>
    public static string NameOf(ApiKeyEntry caller, LockKey key, string? scope)
    {
        if (scope is null or WaitsBody.OfKey)
        {
            return OfKey;
        }

        // The shortest prefix keeps the waits for other keys out of the history of a tenant below it.
        var prefix = caller.Prefixes.Where(each => key.Value.StartsWith(each, StringComparison.Ordinal))
            .MinBy(static each => each.Length) ?? "";
        var hasOtherPrefix = caller.Prefixes.Any(each => !each.StartsWith(prefix, StringComparison.Ordinal));
        if (hasOtherPrefix && (scope == WaitsBody.OfAll || !KeyFamily.IsUnder(KeyFamily.Of(key.Value), prefix)))
        {
            return CallerSummary.AnyFamily;
        }

        var family = KeyFamily.Of(key.Value, stackalloc char[KeyFamily.MaxLength], prefix.Length, out var rest);
        var name = string.Concat(prefix, scope == WaitsBody.OfAll ? CallerSummary.AnyFamily : family[rest..]);

        // These names would be counted as "other", which is under no prefix.
        var isOther = name == CallerSummary.AnyFamily || !LockKey.TryParse(name, out _, out _);
        return isOther && prefix.Length > 0 ? OfKey : name;
    }
}
