using LockActors.Wire;

namespace LockActors.Cli;

/// <summary>Extracts the API key from a file or environment variable, which may contain the whole output of <c>lockctl
/// key new</c>.</summary>
internal static class ApiKeyExtractor
{
    /// <summary>Returns the API key, or null.</summary>
    /// <param name="problem">Why no key was found, as the end of a sentence that never quotes the text; otherwise
    /// null.</param>
    public static string? Find(string text, out string? problem)
    {
        const StringSplitOptions Filled = StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries;
        string[] lines = [.. text.Split(['\r', '\n'], Filled).Distinct()];
        if (lines.Length > 1)
        {
            lines = [.. lines.Where(static line => line[0] != '#')];
        }

        var entries = lines.Where(static line => ApiKeyEntry.TryParse(line, out _, out _)).ToArray();
        string[] keys = [.. lines.Except(entries)];
        problem = keys switch
        {
            [] when entries.Length > 0 => "holds the server's line of an API key, not the key itself (lak_...)",
            _ when keys.Length == 0 || !keys.All(IsKey) => "holds no API key",
            [_] => null,
            _ => $"holds {keys.Length} API keys; lockctl needs a file with one",
        };
        return problem is null ? keys[0] : null;
    }

    /// <summary>Whether a text can be sent as an API key.</summary>
    private static bool IsKey(string text) => text.All(static letter => letter is > ' ' and <= '~');
}
