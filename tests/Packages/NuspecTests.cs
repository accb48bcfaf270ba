using System.IO.Compression;
using System.Xml.Linq;

namespace LockActors.Packages;

/// <summary>A package depends on what its code uses, at the lowest version that works, and on nothing else.</summary>
[Collection(PackedCollection.Name)]
public sealed class NuspecTests(Packed packed)
{
    /// <summary>Each package with its dependencies. More of them, or a newer one, is a change for every application: it
    /// may no longer restore. Our own range from this version to the next release, unless they say otherwise.
    /// </summary>
    private const string Approved = """
        LockActors
          LockActors.Actors
          LockActors.Client
          LockActors.Client.Http
          LockActors.Client.Orleans
          LockActors.Redis
        LockActors.Abstractions
          Microsoft.Extensions.DependencyInjection.Abstractions 10.0.0
        LockActors.Actors
          LockActors.Engine
          LockActors.Runtime
          Microsoft.Extensions.DependencyInjection.Abstractions 10.0.0
          Microsoft.Extensions.Logging.Abstractions 10.0.0
        LockActors.Aspire.Client
          LockActors.Client.Http
          LockActors.Hosting
          LockActors.OpenTelemetry
          Microsoft.Extensions.Configuration.Binder 10.0.0
        LockActors.Aspire.Hosting
          Aspire.Hosting 13.6.0
          LockActors.Wire
        LockActors.Client
          LockActors.Runtime
          Microsoft.Extensions.DependencyInjection.Abstractions 10.0.0
          Microsoft.Extensions.Diagnostics.HealthChecks 10.0.0
          Microsoft.Extensions.Hosting.Abstractions 10.0.0
          Microsoft.Extensions.Logging.Abstractions 10.0.0
          Microsoft.Extensions.Options 10.0.0
          System.Threading.RateLimiting 10.0.0
        LockActors.Client.Http
          LockActors.Client
          LockActors.Wire
        LockActors.Client.Orleans
          LockActors.Client
          LockActors.Contracts
          Microsoft.Orleans.Core.Abstractions 10.4.2
        LockActors.Contracts
          LockActors.Runtime
          Microsoft.Orleans.Core.Abstractions 10.4.2
        LockActors.DistributedLock
          DistributedLock.Core 1.0.9
          LockActors.Client
        LockActors.Engine
          LockActors.Abstractions
        LockActors.EntityFrameworkCore
          LockActors.Fencing
          Microsoft.EntityFrameworkCore.Relational 10.0.0
        LockActors.Fencing
          LockActors.Client
        LockActors.FusionCache
          LockActors.Client
          ZiggyCreatures.FusionCache 2.9.0
        LockActors.Grains
          LockActors.Actors
          LockActors.Contracts
          Microsoft.Orleans.Server 10.4.2
        LockActors.Hosting
          LockActors.Client
        LockActors.Jobs
          Cronos 0.13.0
          LockActors.Client
        LockActors.OpenTelemetry
          LockActors.Abstractions or later
          OpenTelemetry.Api.ProviderBuilderExtensions 1.15.3
        LockActors.Redis
          LockActors.Actors
          LockActors.Redis.Recipes
          StackExchange.Redis 3.4.31
        LockActors.Redis.Recipes
          LockActors.Client
          StackExchange.Redis 3.4.31
        LockActors.Runtime
          LockActors.Abstractions
        LockActors.Server
          LockActors.Runtime
          LockActors.Wire
          Microsoft.AspNetCore.OpenApi 10.0.0
          Microsoft.OpenApi 2.7.5
        LockActors.Sqlite
          LockActors.Actors
          LockActors.Client
          Microsoft.Data.Sqlite 10.0.14
        LockActors.Templates
        LockActors.TestingHost
          LockActors.Client.Orleans
          LockActors.Grains
          Microsoft.Orleans.TestingHost 10.4.2
        LockActors.Wire
          LockActors.Abstractions
        lockctl
        """;

    private IReadOnlyList<Nuspec> All { get; } =
    [
        .. Directory.GetFiles(packed.Feed, "*.nupkg").Select(Nuspec.Read).OrderBy(
            static package => package.Id, StringComparer.Ordinal),
    ];

    [Fact]
    public void Dependencies_AreThoseApproved()
    {
        var actual = All.SelectMany(package => package.Dependencies
            .OrderBy(static dependency => dependency.Id, StringComparer.Ordinal).Select(Line).Prepend(package.Id));

        Assert.Equal(Approved, string.Join('\n', actual));
    }

    [Fact]
    public void Packages_AreMadeOfEveryPackableProject()
    {
        Assert.NotEmpty(Packed.Projects);
        Assert.Equal(Packed.Projects.Count, All.Count);
    }

    [Fact]
    public void Packages_HaveOneVersionADescriptionAndALicence()
    {
        var version = Assert.Single(All.Select(static package => package.Version).Distinct());
        Assert.EndsWith($"-{packed.Suffix}", version, StringComparison.Ordinal);
        Assert.All(All, static package => Assert.NotEmpty(package.Description));
        Assert.All(All, static package => Assert.Equal("MIT", package.License));
    }

    [Fact]
    public void VersionCheck_NamesEveryPackageWithBoundedDependencies()
    {
        var check = XDocument.Load(Path.Combine(Source.Root, "src", "Abstractions", "LockActors.Abstractions.targets"));
        var named = check.Descendants("_LockActorsNames").Single().Value.Split('|')
            .Select(static name => $"LockActors.{name}").Append("LockActors");
        var bounded = All.Where(static package => package.Dependencies.Any(static other => other.Version[0] == '['))
            .Select(static package => package.Id).Append("LockActors.Abstractions");

        Assert.Equal(bounded.Order(StringComparer.Ordinal), named.Order(StringComparer.Ordinal));
    }

    /// <summary>Those with code have their symbols beside them.</summary>
    [Fact]
    public void Packages_HaveAReadmeAnIconAndSymbols()
    {
        foreach (var path in Directory.GetFiles(packed.Feed, "*.nupkg"))
        {
            using var archive = ZipFile.OpenRead(path);
            var files = archive.Entries.Select(static entry => entry.FullName).ToList();

            Assert.Contains("README.md", files);
            Assert.Contains("icon.png", files);
            var hasCode = files.Exists(static file => file.StartsWith("lib/", StringComparison.Ordinal)
                && file.EndsWith(".dll", StringComparison.Ordinal));
            Assert.Equal(hasCode, File.Exists(Path.ChangeExtension(path, ".snupkg")));
        }
    }

    [Fact]
    public void Readmes_BeginWithTheirPackageAndContinueWithTheSharedText()
    {
        var shared = File.ReadAllText(Path.Combine(Source.Root, "eng", "package", "README.md")).TrimEnd();
        foreach (var path in Directory.GetFiles(packed.Feed, "*.nupkg"))
        {
            var package = Nuspec.Read(path);
            using var archive = ZipFile.OpenRead(path);
            using var readme = new StreamReader(archive.GetEntry("README.md")!.Open());

            Assert.Equal($"# {package.Id}\n\n{package.Description}\n\n{shared}", readme.ReadToEnd().TrimEnd());
        }

        Assert.Distinct(All.Select(static package => package.Description));
    }

    /// <summary>Of our own packages without the version, which must be that of this build.</summary>
    private string Line((string Id, string Version) dependency)
    {
        if (All.FirstOrDefault(package => package.Id == dependency.Id) is not { } own)
        {
            return $"  {dependency.Id} {dependency.Version}";
        }

        var release = Version.Parse(own.Version.Split('-')[0]);
        return dependency.Version == $"[{own.Version}, {release.Major}.{release.Minor + 1}.0)"
            ? $"  {dependency.Id}"
            : $"  {dependency.Id} {(dependency.Version == own.Version ? "or later" : dependency.Version)}";
    }
}
