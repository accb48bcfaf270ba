namespace LockActors.Packages;

/// <summary>One process that runs all extension programs, so that Orleans is compiled only once.</summary>
public sealed class ExtensionProgramRun : IAsyncLifetime
{
    private const string Project = "LockActors.UpgradeExtensions";

    private readonly string _folder = Directory.CreateTempSubdirectory("lockactors-extensions-").FullName;

    internal static string[] Programs { get; } =
    [
        .. Directory.GetFiles(Path.Combine(Source.Root, "tests", "support", "UpgradeExtensions", "Programs"), "*.cs")
            .Select(static path => Path.GetFileNameWithoutExtension(path)).Order(StringComparer.Ordinal),
    ];

    internal (int Code, string Output) Result { get; private set; }

    /// <inheritdoc/>
    public async Task InitializeAsync()
    {
        var assembly = Path.Combine(Source.Root, "artifacts", "bin", Project, Source.Configuration, $"{Project}.dll");
        Result = await Dotnet.RunAsync(_folder, [assembly, _folder, "current", .. Programs]);
    }

    /// <inheritdoc/>
    public Task DisposeAsync()
    {
        Directory.Delete(_folder, recursive: true);
        return Task.CompletedTask;
    }
}
