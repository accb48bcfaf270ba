using System.Runtime.InteropServices;

namespace LockActors.Sqlite.Tests;

/// <summary>The bundled SQLite does not load everywhere: on Linux it needs glibc 2.34.</summary>
public sealed class NativeLibraryTests : FileTestBase
{
    [SkippableFact]
    public async Task Open_WhereTheBundledLibraryDoesNotLoad_UsesTheSystemsLibrary()
    {
        Skip.IfNot(NativeLibrary.TryLoad("libsqlite3.so.0", out _), "The system has no SQLite library.");
        await HoldAsync();

        Assert.Equal("busy", await OtherProcess.TryAsync(Path, WithoutBundledLibrary()));
    }

    [SkippableFact]
    public async Task Open_WhereNoLibraryLoads_SaysWhatToInstall()
    {
        Skip.IfNot(OperatingSystem.IsLinux(), "The test hides the system's library by LD_LIBRARY_PATH.");
        File.WriteAllText(PathOf("libsqlite3.so.0"), "This is no library.");

        var answer = await OtherProcess.TryAsync(
            Path, ["env", $"LD_LIBRARY_PATH={PathOf("")}", .. WithoutBundledLibrary()]);

        Assert.Contains("glibc 2.34", answer);
        Assert.Contains("sqlite-libs", answer);
    }

    /// <summary>The command of a copy of this program without the folder of its native libraries.</summary>
    private string[] WithoutBundledLibrary()
    {
        foreach (var file in new DirectoryInfo(AppContext.BaseDirectory).GetFiles()
            .Where(static file => file.Extension is ".dll" or ".json" && !file.Name.Contains(".deps.")))
        {
            file.CopyTo(PathOf(file.Name));
        }

        return ["dotnet", PathOf(System.IO.Path.GetFileName(OtherProcess.Command[1]))];
    }
}
