using System.Text.RegularExpressions;

namespace LockActors.TestKit.Histories;

/// <summary>Reads the console log of a server process.</summary>
public static partial class ServerLog
{
    /// <summary>Whether a line is a warning or worse.</summary>
    public static bool IsWarning(string line) => WarningLevel().IsMatch(line);

    [GeneratedRegex(@"^\S+ ?(?:warn|fail|crit): ")]
    private static partial Regex WarningLevel();
}
