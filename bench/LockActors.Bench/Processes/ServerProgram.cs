using LockActors.TestKit;

namespace LockActors.Bench.Processes;

/// <summary>Which build of the LockActors server is measured, and with which settings.</summary>
/// <param name="Command">The words that start it.</param>
/// <param name="Settings">Further arguments of every silo.</param>
internal sealed record ServerProgram(IReadOnlyList<string> Command, IReadOnlyList<string> Settings)
{
    private const string Name = "LockActors.Silo";

    public static ServerProgram OfThisBuild { get; } = new(Executables.WordsOf(Name), []);

    /// <summary>The command for an executable, an assembly, or a folder with either; null if there is none.</summary>
    public static string[]? FindCommand(string path)
    {
        string[] candidates = [path, Path.Combine(path, Name), Path.Combine(path, $"{Name}.dll")];
        return candidates.Select(Path.GetFullPath).FirstOrDefault(File.Exists) switch
        {
            null => null,
            var file when Path.GetExtension(file) == ".dll" => ["dotnet", file],
            var file => [file],
        };
    }
}
