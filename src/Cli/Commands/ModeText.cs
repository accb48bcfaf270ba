using System.Globalization;
using LockActors.Wire;

namespace LockActors.Cli.Commands;

/// <summary>Formats lock modes for display.</summary>
internal static class ModeText
{
    /// <summary>Formats a holder's or waiter's mode as a suffix for its name. Empty for an exclusive lock.</summary>
    public static string SuffixOf(LockMode mode, int permits = 0) => (mode, permits) switch
    {
        (LockMode.Exclusive, _) => "",
        (_, 0) => $", {WireEnumNames.Of(mode)}",
        (_, 1) => ", 1 permit",
        _ => string.Create(CultureInfo.InvariantCulture, $", {permits} permits"),
    };
}
