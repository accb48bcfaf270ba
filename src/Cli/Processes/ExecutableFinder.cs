using System.Diagnostics.CodeAnalysis;

namespace LockActors.Cli.Processes;

/// <summary>Finds commands as a shell does: by a path if there is a slash in the name, on PATH otherwise.</summary>
internal static class ExecutableFinder
{
    private const string DefaultExtensions = ".COM;.EXE;.BAT;.CMD";

    private const UnixFileMode AnyExecute =
        UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    /// <summary>The path of a command, or the exit code that says why there is none.</summary>
    public static bool TryFind(string name, [NotNullWhen(true)] out string? path, out int code)
    {
        string[] paths = name.AsSpan().IndexOfAny(Path.DirectorySeparatorChar, Path.AltDirectorySeparatorChar) >= 0
            ? [Path.GetFullPath(name)]
            : [.. (Environment.GetEnvironmentVariable("PATH") ?? "")
                .Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries)
                .Select(folder => Path.GetFullPath(Path.Combine(folder, name)))];
        var candidates = OperatingSystem.IsWindows()
            ? CandidatesOnWindows(paths, Environment.GetEnvironmentVariable("PATHEXT"))
            : paths;
        var files = name.Length == 0 ? [] : candidates.Where(File.Exists).ToArray();
        path = files.FirstOrDefault(IsExecutable);
        code = files.Length == 0 ? ExitCodes.CommandNotFound : ExitCodes.CannotExecute;
        return path is not null;
    }

    /// <summary>Explains an exit code of <see cref="TryFind"/>, with a hint for fixing it.</summary>
    public static string Explain(string name, int code) => code switch
    {
        ExitCodes.CannotExecute => $"permission denied: it is not executable; run chmod +x {name}",
        _ when !name.Contains('/', StringComparison.Ordinal) && File.Exists(name) =>
            $"command not found on PATH; ./{name} is the file in this folder",
        _ => "command not found",
    };

    /// <summary>The files that a command may mean on Windows, in the order of cmd.exe: folder by folder, and in each
    /// by the order of PATHEXT. Files without such an extension come last, because tools like npm install a shell
    /// script of the same name beside their .cmd file.</summary>
    /// <param name="paths">The name of the command in each folder to search.</param>
    /// <param name="pathExt">The value of PATHEXT.</param>
    public static string[] CandidatesOnWindows(string[] paths, string? pathExt)
    {
        var extensions = (string.IsNullOrWhiteSpace(pathExt) ? DefaultExtensions : pathExt)
            .Split(';', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        return
        [
            .. paths
                .SelectMany(basePath => extensions.Select(extension => basePath + extension).Prepend(basePath))
                .OrderBy(file => !extensions.Contains(Path.GetExtension(file), StringComparer.OrdinalIgnoreCase)),
        ];
    }

    private static bool IsExecutable(string path) =>
        OperatingSystem.IsWindows() || (File.GetUnixFileMode(path) & AnyExecute) != 0;
}
