using System.Globalization;

namespace LockActors.Cli.Processes;

/// <summary>The controlling terminal of this process, regardless of where standard input points.</summary>
internal static class ControllingTerminal
{
    /// <summary>Whether there is a controlling terminal, and so a shell that manages process groups (Linux).</summary>
    public static bool IsAttached => ProcessTree.Fields() is { } fields && fields[ProcessTree.TerminalField] != "0";

    /// <summary>Whether this process is in the terminal's foreground group, so that it and its children receive
    /// keyboard signals.</summary>
    public static bool IsInForeground => OperatingSystem.IsLinux()
        ? ProcessTree.Fields() is { } fields
            && int.Parse(fields[ProcessTree.ForegroundField], CultureInfo.InvariantCulture) > 0
            && fields[ProcessTree.ForegroundField] == fields[ProcessTree.GroupField]
        : Libc.IsInForeground();
}
