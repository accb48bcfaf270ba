using System.ComponentModel.DataAnnotations;

namespace LockActors.Silo.Settings;

/// <summary>Helpers that turn failed checks into validation errors for settings.</summary>
internal static class SettingChecks
{
    /// <summary>Runs a check that throws an <see cref="ArgumentException"/> whose message starts with a setting's name.
    /// Returns null if it passes.</summary>
    /// <param name="section">The section of that setting.</param>
    public static ValidationResult? Range(string section, Action check)
    {
        try
        {
            check();
            return null;
        }
        catch (ArgumentException error)
        {
            // Remove the parameter name that .NET appends, and any second line.
            var sentence = error.Message.Split(" (Parameter ", 2)[0].Split('\n', 2)[0].TrimEnd().TrimEnd('.');
            var words = sentence.Split(' ', 2);
            return new(words[^1], [$"{section}:{words[0]}"]);
        }
    }

    /// <summary>Checks that a file or folder can be opened. Returns null if it can.</summary>
    /// <param name="member">The setting that names it.</param>
    /// <param name="limit">What the setting must name.</param>
    public static ValidationResult? Opens(string member, string value, string limit, Action open)
    {
        try
        {
            open();
            return null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return new($"is '{value}'; it must be {limit}", [member]);
        }
    }

    /// <summary>Whether .NET put its replacement character for bytes that it could not decode.</summary>
    public static bool HasUndecodedBytes(string text) => text.Contains('\uFFFD', StringComparison.Ordinal);

    /// <summary>Says where a line of a file had bytes that .NET could not decode; null where it had none.</summary>
    public static string? Undecoded(string line, int index) =>
        line.IndexOf('\uFFFD', StringComparison.Ordinal) is >= 0 and var at
            ? $"is not UTF-8 at line {index + 1}, character {at + 1}; save it as UTF-8"
            : null;
}
