using LockActors.Cli.Processes;

namespace LockActors.Cli.Tests;

/// <summary>Which file a command means on Windows, with the folders a and b on PATH.</summary>
public sealed class ExecutableFinderTests
{
    [Theory]
    [InlineData("npm", ".EXE;.CMD", "a/npm a/npm.cmd a/npm.ps1", "a/npm.cmd")]
    [InlineData("npm", ".EXE;.CMD", "a/npm b/npm.cmd", "b/npm.cmd")]
    [InlineData("npm", ".EXE;.CMD", "a/npm.cmd b/npm.exe", "a/npm.cmd")]
    [InlineData("npm", ".EXE;.CMD", "a/npm.cmd a/npm.exe", "a/npm.exe")]
    [InlineData("npm", ".CMD; .EXE;", "a/npm.cmd a/npm.exe", "a/npm.cmd")]
    [InlineData("npm", null, "a/npm a/npm.cmd", "a/npm.cmd")]
    [InlineData("npm", "", "a/npm a/npm.cmd", "a/npm.cmd")]
    [InlineData("npm.cmd", ".EXE;.CMD", "a/npm.cmd a/npm.cmd.exe", "a/npm.cmd")]
    [InlineData("python3.12", ".EXE;.CMD", "a/python3.12 a/python3.12.exe", "a/python3.12.exe")]
    [InlineData("tool.exe", ".CMD", "b/tool.exe", "b/tool.exe")]
    [InlineData("npm", ".EXE", "a/npm.cmd", null)]
    public void Search_OnWindows_FollowsPathExt(string name, string? pathExt, string files, string? found)
    {
        var candidates = ExecutableFinder.CandidatesOnWindows([$"a/{name}", $"b/{name}"], pathExt);

        var first = candidates.Intersect(files.Split(' '), StringComparer.OrdinalIgnoreCase).FirstOrDefault();

        Assert.Equal(found, first, ignoreCase: true);
    }
}
