using LockActors.Wire;

namespace LockActors.Cli;

/// <summary>Finds the API key in a file or a variable, which may hold all that <c>lockctl key new</c> prints.</summary>
internal static class ApiKeyText
{
    /// <summary>The API key.</summary>
    /// <param name="text">The text of the file or the variable.</param>
    /// <param name="problem">Why there is none, as the end of a sentence that never has any of the text; null when
    /// there is one.</param>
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
