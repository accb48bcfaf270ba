namespace LockActors.Packages;

/// <summary>An application that adds a package restores without a warning. NU1605 is the error of one that names an
/// older version than a package asks for.</summary>
[Collection(PackedCollection.Name)]
public sealed class RestoreTests(Packed packed)
{
    private const string Hosting = "Microsoft.Extensions.Hosting 10.0.0";

    /// <summary>The packages that applications add by themselves, beside the first hosting of .NET 10.</summary>
    private static readonly string[] Alone =
    [
        "LockActors", "LockActors.Aspire.Client", "LockActors.Client.Orleans", "LockActors.DistributedLock",
        "LockActors.EntityFrameworkCore", "LockActors.FusionCache", "LockActors.Hosting", "LockActors.Redis",
        "LockActors.Jobs", "LockActors.OpenTelemetry",
    ];

    /// <summary>Orleans asks for newer packages than ours do, and ours for nothing beyond that.</summary>
    internal static IEnumerable<Application> Applications { get; } =
    [
        .. Alone.Select(static package => new Application($"Restore.{package}", Application.Worker, Hosting, package)),
        new(
            "Restore.FirstExtensions", Application.Worker, Hosting,
            "Microsoft.Extensions.DependencyInjection.Abstractions 10.0.0",
            "Microsoft.Extensions.Logging.Abstractions 10.0.0", "Microsoft.Extensions.Options 10.0.0",
            "LockActors.Client", "LockActors.Client.Http", "LockActors.Actors"),
        new(
            "Restore.Silo", Application.Worker, "Microsoft.Extensions.Hosting 10.0.5",
            "Microsoft.Orleans.Server 10.4.2", "LockActors", "LockActors.Grains", "LockActors.OpenTelemetry",
            "LockActors.Redis", "LockActors.Redis.Recipes"),
        new(
            "Restore.Server", Application.Web, "Microsoft.AspNetCore.OpenApi 10.0.0", "LockActors.Actors",
            "LockActors.Server"),
    ];

    /// <summary>Their names.</summary>
    public static TheoryData<string> Names { get; } = new(Applications.Select(static application => application.Name));

    [Theory]
    [MemberData(nameof(Names))]
    public void Restore_OnTheLowestVersions_HasNoDowngrade(string name) => packed.Restored(name);

    [Fact]
    public async Task Restore_ForNet8_FailsForEveryLibraryAndNamesNet10()
    {
        var libraries = Directory.GetFiles(packed.Feed, "*.nupkg").Select(static path => Nuspec.Read(path).Id)
            .Except(["LockActors.Templates", "lockctl"]).ToArray();
        var folder = packed.NewFolder();
        new Application("Old", Application.Plain, libraries) { IsLibrary = true, Framework = "net8.0" }
            .WriteTo(folder, packed.VersionOf);

        var (_, output) = await Dotnet.RunAsync(folder, "restore", "Old", "-p:EnableTargetingPackDownload=false");

        Assert.All(libraries, id => Assert.Matches($"NU1202: Package {id} .* supports: net10.0", output));
    }
}
