namespace LockActors.Packages;

/// <summary>An application that updates only one of its packages still builds, and learns which to update.</summary>
[Collection(PackedCollection.Name)]
public sealed class MixedReleasesTests(Packed packed, ReleasedPackages released) : IClassFixture<ReleasedPackages>
{
    [Theory]
    [InlineData("LockActors", "LockActors.Grains")]
    [InlineData(
        "LockActors.Grains", "LockActors", "LockActors.Client", "LockActors.Client.Http", "LockActors.Client.Orleans",
        "LockActors.Redis", "LockActors.Redis.Recipes", "LockActors.Wire")]
    public async Task Build_WithOnePackageUpdated_WarnsAndNamesTheRest(string updated, params string[] outdated)
    {
        var output = await BuildAsync(updated, outdated[0]);

        var names = string.Join(", ", outdated.Select(id => $"{id} {released.Version}"));
        Assert.Contains("warning LOCKACTORS002", output, StringComparison.Ordinal);
        Assert.Contains($"to {packed.VersionOf(updated)}: {names}.", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Build_WithTheWarningInNoWarn_IsSilent()
    {
        var output = await BuildAsync("LockActors", "LockActors.Grains", "-p:NoWarn=LOCKACTORS002");

        Assert.DoesNotContain("LOCKACTORS002", output, StringComparison.Ordinal);
    }

    /// <summary>Builds with <c>TreatWarningsAsErrors</c>, which must not turn the warning into an error.</summary>
    private Task<string> BuildAsync(string updated, string outdated, params string[] options)
    {
        var folder = packed.NewFolder();
        Application.With("return 0;", "Mixed", Application.Plain, updated, $"{outdated} {released.Version}")
            .WriteTo(folder, packed.VersionOf);
        return Dotnet.SucceedAsync(
            folder,
            [
                "build", "Mixed", "-nologo", "-v", "quiet", "-p:MSBuildTreatWarningsAsErrors=false",
                $"-p:RestoreAdditionalProjectSources=\"{packed.Feed};{released.Feed}\"", .. options,
            ]);
    }
}
