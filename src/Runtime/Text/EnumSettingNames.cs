using System.Text.Json;

namespace LockActors;

/// <summary>The names of enum members in settings and flags: <c>CatchUp</c> or <c>catch-up</c>, in any case. Unlike
/// <see cref="Enum.Parse(Type, string)"/>, it accepts neither numbers nor lists.</summary>
internal static class EnumSettingNames
{
    /// <summary>The names as a command line writes them.</summary>
    public static IEnumerable<string> Of(Type type) => Enum.GetNames(type).Select(Hyphenate);

    /// <summary>Returns the member with that name, or null.</summary>
    public static object? Parse(Type type, string text) =>
        Array.Find(Enum.GetNames(type), name => Matches(name, text) || Matches(Hyphenate(name), text)) is { } found
            ? Enum.Parse(type, found)
            : null;

    private static bool Matches(string name, string text) => name.Equals(text, StringComparison.OrdinalIgnoreCase);

    private static string Hyphenate(string name) => JsonNamingPolicy.KebabCaseLower.ConvertName(name);
}
