namespace LockActors.Packages;

/// <summary>The packages of a silo from the last release without version bounds, packed from the git history.</summary>
public sealed class ReleasedPackages(Packed packed) : IAsyncLifetime
{
    private const string Commit = "45953fe1";

    private static readonly string[] Projects =
    [
        "Packages/LockActors", "Packages/LockActors.Client.Http", "Packages/LockActors.Wire",
        .. new[]
        {
            "Abstractions", "Actors", "Analyzers", "Client", "Client.Orleans", "Contracts", "Engine", "Grains", "Redis",
            "Redis.Recipes",
        }.Select(static name => $"{name}/LockActors.{name}"),
    ];

    /// <summary>The folder that holds the packages.</summary>
    internal string Feed { get; } = packed.NewFolder();

    /// <summary>Their version, whose suffix keeps NuGet from using a cached package.</summary>
    internal string Version => $"0.6.0-{packed.Suffix}";

    /// <inheritdoc/>
    public async Task InitializeAsync()
    {
        var source = packed.NewFolder();
        var (code, output) = await Dotnet.RunProgramAsync(
            source, "sh", "-c", "git -C \"$0\" archive -o \"$PWD/source.tar\" \"$1\" && tar -xf source.tar",
            Source.Root, Commit);
        Assert.True(code == 0, $"The tests need {Commit}. In a shallow clone, run 'git fetch --unshallow'.\n{output}");
        var projects = Projects.Select(static project => $"<Project Path=\"src/{project}.csproj\" />");
        await File.WriteAllTextAsync(
            Path.Combine(source, "Silo.slnx"), $"<Solution>{string.Concat(projects)}</Solution>");

        // A release cannot be changed, so the warnings of newer tools are not errors.
        await Dotnet.SucceedAsync(
            source, "pack", "Silo.slnx", "-o", Feed, "-nologo", "-v", "quiet", $"-p:VersionSuffix={packed.Suffix}",
            "-p:RunAnalyzers=false", "-p:EnablePackageValidation=false", "-p:NuGetAudit=false",
            "-p:TreatWarningsAsErrors=false", "-p:MSBuildTreatWarningsAsErrors=false");
    }

    /// <summary>Does nothing, because <see cref="Packed"/> deletes the folders.</summary>
    public Task DisposeAsync() => Task.CompletedTask;
}
