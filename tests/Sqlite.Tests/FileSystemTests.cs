using LockActors.TestKit;

namespace LockActors.Sqlite.Tests;

/// <summary>File systems that other machines may share are refused, and local ones are not.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class FileSystemTests : FileTestBase
{
    [SkippableTheory]
    [InlineData("nfs4")]
    [InlineData("fuse")]
    [InlineData("smb3")]
    [InlineData("ocfs2")]
    public async Task Open_OnASharedFileSystem_IsRefused(string type) =>
        Assert.Contains($"network file system ({type})", await OtherProcess.TryAsync(Path, await OnAsync(type)));

    [SkippableTheory]
    [InlineData("ecryptfs")]
    [InlineData("fuseblk")]
    [InlineData("fuse.fuse-overlayfs")]
    public async Task Open_OnALocalFileSystem_IsNotRefused(string type) =>
        Assert.Equal("granted", await OtherProcess.TryAsync(Path, await OnAsync(type)));

    [SkippableTheory]
    [InlineData("fuse.sshfs")]
    [InlineData("virtiofs")]
    public async Task Open_OnASharedFileSystemThatRelease04Accepted_Warns(string type)
    {
        var (_, output) = await OtherProcess.RunAsync([.. await OnAsync(type), "try", Path]);

        Assert.Contains($"other machines may share ({type})", output, StringComparison.Ordinal);
        Assert.Contains("granted", output, StringComparison.Ordinal);
    }

    [SkippableFact]
    public async Task Open_OnASharedFileSystemThatIsAllowed_IsNotRefused() =>
        Assert.Equal("granted", await OtherProcess.TryAsync(Path, await OnAsync("nfs4"), "try-anywhere"));

    [Theory]
    [InlineData(@"C:\data\locks.db", false)]
    [InlineData(@"\\?\C:\data\locks.db", false)]
    [InlineData(@"\\.\C:\data\locks.db", false)]
    [InlineData(@"\\?\Volume{b75e2c83-0000-0000-0000-602f00000000}\locks.db", false)]
    [InlineData(@"Z:\locks.db", true)]
    [InlineData(@"\\?\Z:\locks.db", true)]
    [InlineData(@"\\server\share\locks.db", true)]
    [InlineData(@"\\?\UNC\server\share\locks.db", true)]
    public void WindowsPath_IsAShareOnlyByItsServerOrItsDrive(string path, bool expected) =>
        Assert.Equal(expected, NetworkFileSystemDetector.IsWindowsShare(path, static drive => drive == "Z"));

    /// <summary>The command of a process whose mount table gives all file systems this type.</summary>
    private Task<string[]> OnAsync(string type) => OtherProcess.UnsharedAsync(
        $"sed -E 's/ - [^ ]+ / - {type} /' /proc/$$/mountinfo >'{PathOf("mounts")}' "
        + $"&& mount --bind '{PathOf("mounts")}' /proc/$$/mountinfo",
        "--mount");
}
