using LockActors.TestKit;

namespace LockActors.Packages;

/// <summary>The warning about an incompatible package fails no build that succeeds with release 3b28013e.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class ConflictWarningTests
{
    private const string Library = """
        <Project Sdk="Microsoft.NET.Sdk">
          <PropertyGroup><TargetFramework>net10.0</TargetFramework></PropertyGroup>
        </Project>
        """;

    private const string Program = """
        <Project Sdk="Microsoft.NET.Sdk">
          <PropertyGroup><TargetFramework>net10.0</TargetFramework></PropertyGroup>
          <ItemGroup>
            <ProjectReference Include="../Old/Old.csproj" />
            <_LockActorsConflict Include="Old" Package="Old/" Text="It is too old." />
          </ItemGroup>
          <Target Name="Warn" AfterTargets="ResolvePackageAssets" Condition="'$(OwnWarning)' != ''">
            <Warning Code="$(OwnWarning)" Text="A warning of the application." />
          </Target>
        </Project>
        """;

    [Theory]
    [InlineData("-warnaserror")]
    [InlineData("-warnaserror -warnnotaserror:APP1 -p:OwnWarning=APP1")]
    [InlineData("-warnaserror -p:MSBuildWarningsNotAsErrors=APP1 -p:OwnWarning=APP1")]
    [InlineData("-p:MSBuildTreatWarningsAsErrors=true -p:MSBuildWarningsNotAsErrors=APP1 -p:OwnWarning=APP1")]
    [InlineData("-warnaserror -p:WarningsNotAsErrors=APP1 -p:OwnWarning=APP1")]
    public async Task Build_WithWarningsAsErrors_OnlyWarns(string flags)
    {
        await using var folder = new TempFolder();
        var targets = Path.Combine(Source.Root, "src", "Abstractions", "DependencyConflicts.targets");
        await WriteAsync(folder.PathOf("Old/Old.csproj"), Library);
        await WriteAsync(folder.PathOf("App/App.csproj"), Program);

        // MSBuild imports this file where it imports the targets of packages.
        await WriteAsync(
            folder.PathOf("App/obj/App.csproj.packages.targets"),
            $"""<Project><Import Project="{targets}" /></Project>""");

        var output = await Dotnet.SucceedAsync(
            folder.PathOf("App"), ["build", "-t:ResolvePackageAssets", .. flags.Split(' ')]);

        Assert.Contains("warning LOCKACTORS006: It is too old. Affected: Old 1.0.0.", output, StringComparison.Ordinal);
    }

    private static Task WriteAsync(string path, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        return File.WriteAllTextAsync(path, text);
    }
}
