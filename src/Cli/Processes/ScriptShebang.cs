using System.Runtime.InteropServices;
using System.Text;

namespace LockActors.Cli.Processes;

/// <summary>Inspects a file's shebang line to determine how it is run, or why it cannot be (not on Windows).</summary>
internal static class ScriptShebang
{
    /// <summary>The shell that runs a script without a shebang, as execvp(3) does for env, timeout and flock.</summary>
    public const string Shell = "/bin/sh";

    /// <summary>ENOEXEC: neither a program nor a script with an interpreter.</summary>
    private const int NoProgram = 8;

    /// <summary>Linux reads at most this many bytes of a shebang line.</summary>
    private const int LongestLine = 256;

    private const string Mark = "\ufeff";

    /// <summary>Returns why a script's shebang line keeps it from running, with a hint; null if it is fine.</summary>
    public static string? ProblemOf(string path)
    {
        var line = OperatingSystem.IsWindows() ? "" : BeginningOf(path).Split('\n', 2)[0];
        if (line.StartsWith($"{Mark}#!", StringComparison.Ordinal))
        {
            return "there is a byte-order mark before its '#!'; save it without one (UTF-8 without BOM)";
        }

        var words = line.StartsWith("#!", StringComparison.Ordinal)
            ? line[2..].Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries)
            : [];
        if (words is not [var interpreter, .. var rest])
        {
            return null;
        }

        // env looks for the program that its first argument names.
        var named = rest is [var program] && Path.GetFileName(interpreter) == "env" ? program : interpreter;
        var isThere = File.Exists(interpreter);
        if (named.EndsWith('\r') && (!isThere || named != interpreter))
        {
            return $"it has Windows line endings (CR LF), so '{named.TrimEnd('\r')}' is not found; "
                + $"sed -i 's/\\r$//' {path} converts it";
        }

        return isThere ? null : $"its first line names '{interpreter}', which does not exist";
    }

    /// <summary>Whether a file that the system refused to execute should be run by the shell.</summary>
    public static bool IsForShell(string path, int error) =>
        IsNoProgram(error) && !BeginningOf(path).Contains('\0');

    /// <summary>Why the system refused to run a file.</summary>
    public static string Explain(string path, int error) => ProblemOf(path) ?? (IsNoProgram(error)
        ? "it is neither a script nor a program for this machine"
        : $"it cannot be run: {Marshal.GetPInvokeErrorMessage(error)}");

    private static bool IsNoProgram(int error) => error == NoProgram && !OperatingSystem.IsWindows();

    /// <summary>Returns the first bytes of a file; empty if it is executable but not readable.</summary>
    private static string BeginningOf(string path)
    {
        try
        {
            using var file = File.OpenRead(path);
            var bytes = new byte[LongestLine];
            return Encoding.UTF8.GetString(bytes, 0, file.ReadAtLeast(bytes, LongestLine, throwOnEndOfStream: false));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }
}
