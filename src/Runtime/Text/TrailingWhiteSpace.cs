namespace LockActors;

/// <summary>Detects an invisible end of a setting, such as the carriage return from a file with Windows line endings.
/// Processes with and without it would use different locks.</summary>
/// <remarks>Processes that all have the same white space exclude each other, so a name that is in use must keep
/// working.</remarks>
internal static class TrailingWhiteSpace
{
    /// <summary>Names the last character for a message; null unless it is white space.</summary>
    public static string? Of(string text) => text switch
    {
        [.., '\r'] => "a carriage return",
        [.., '\n'] => "a line feed",
        [.., '\t'] => "a tab",
        [.., var last] when char.IsWhiteSpace(last) => "a space",
        _ => null,
    };
}
