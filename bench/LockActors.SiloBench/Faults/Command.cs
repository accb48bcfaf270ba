using LockActors.TestKit;

namespace LockActors.SiloBench.Faults;

/// <summary>Runs a short command of the operating system.</summary>
internal static class Command
{
    /// <returns>Its output, on one line.</returns>
    /// <exception cref="InvalidOperationException">The command failed.</exception>
    public static async Task<string> RunAsync(params string[] words)
    {
        using var child = new ChildProcess(Executables.Of(words));
        await child.Process.WaitForExitAsync();
        var output = string.Join(' ', child.Lines).Trim();
        return child.Process.ExitCode == 0 ? output : throw new InvalidOperationException(output);
    }
}
