using System.Text.RegularExpressions;

namespace LockActors.Architecture.Tests;

/// <summary>Finds the code, comments and messages that a reader can follow only by knowing an earlier release.
/// </summary>
internal static partial class ReleaseMentions
{
    /// <summary>The space between two words, which may continue a comment or a string on the next line.</summary>
    private const string Gap = @"(?:\s|//+|--|\*|""\s*\+\s*\$?"")+";

    /// <summary>A number such as 0.9, unless it is a quantity or a part of an address.</summary>
    private const string Number = @"v?0\.\d\d?(?:\.\d)?(?!\w|\.\d| ?(?:%|(?:ms|s|[KMG]B)\b))";

    private static readonly string[] Kinds = [".cs", ".lua", ".js"];

    /// <summary>Whether a file is on today's path. The dashboard's folders are in lower case.</summary>
    public static bool AppliesTo(string path) =>
        path.Split('/') is ["src", not "Packages", .. var rest]
        && Kinds.Contains(Path.GetExtension(path))
        && !rest.Contains("Compatibility", StringComparer.OrdinalIgnoreCase);

    public static IEnumerable<string> Check(string path, string text) =>
        InProse().Matches(text).Concat(InNames().Matches(text)).Select(match =>
            $"{path}:{text.AsSpan(0, match.Index).Count('\n') + 1} says '{match.Value}'");

    [GeneratedRegex(
        $@"\b(?:(?:releases?|versions?|before|after|since|until|from|to|than|of|in|with|for){Gap}{Number}"
        + $@"|(?:earlier|older|old|previous|past|former|first){Gap}releases?\b"
        + $@"|older{Gap}(?:client|server|silo|gateway)s?\b)",
        RegexOptions.IgnoreCase)]
    private static partial Regex InProse();

    [GeneratedRegex(@"(?:[Ee]arlier|Older|\bolder|[Ff]irst)Releases?(?![a-z])|Release0\d+")]
    private static partial Regex InNames();
}
