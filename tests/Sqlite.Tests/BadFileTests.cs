namespace LockActors.Sqlite.Tests;

/// <summary>A file that cannot keep leases grants nothing, and says why.</summary>
public sealed class BadFileTests : FileTestBase
{
    [Theory]
    [InlineData("newer", "format 2, of a newer release")]
    [InlineData("foreign", "a database of another program")]
    [InlineData("text", "damaged, or is no lease file")]
    [InlineData("damaged", "damaged")]
    [InlineData("read-only", "read-only")]
    public async Task File_IsRefusedAndLeftAsItIs(string kind, string expected)
    {
        await AskAsync(Process());
        await EndAllAsync();
        Sql(kind switch { "newer" => "PRAGMA user_version = 2", "foreign" => "PRAGMA application_id = 7", _ => ";" });
        var bytes = kind == "text" ? "not a database, but as long as its header"u8.ToArray() : File.ReadAllBytes(Path);

        // The type of the page of the locks; the version that may write, since the tests may run as root.
        bytes.AsSpan(kind == "damaged" ? 4096 : 18, kind is "damaged" or "read-only" ? 1 : 0).Fill(99);
        File.WriteAllBytes(Path, bytes);

        var message = Assert.Throws<IOException>(() => FileLocks.Create(Path)).Message;

        Assert.StartsWith($"{Path}: ", message);
        Assert.Contains(expected, message);
        Assert.Equal(bytes, File.ReadAllBytes(Path));
    }

    [Fact]
    public void Folder_IsRefusedAndNotMade()
    {
        Assert.Contains("is a folder", Assert.Throws<IOException>(() => FileLocks.Create($"{Path}/")).Message);
        Assert.False(Directory.Exists(Path));
    }

    [Fact]
    public void Create_WithAnOptionOutOfRange_MakesNoFile()
    {
        Assert.ThrowsAny<ArgumentException>(() => FileLocks.Create(Path, new() { MaxConcurrentRenewals = 0 }));
        Assert.False(File.Exists(Path));
    }

    [Fact]
    public async Task Open_InAFolderThatDoesNotExist_MakesIt() =>
        Assert.True((await AskAsync(Process(path: PathOf("new/folder/locks.db")))).IsGranted);

    [Fact]
    public async Task Write_ThatFails_GrantsNothingUntilWritesWorkAgain()
    {
        var process = Process();
        Sql("CREATE TRIGGER fails BEFORE INSERT ON locks BEGIN SELECT RAISE(ABORT, 'no room'); END");

        await AssertUnavailableAsync(process, "no room");
        Sql("DROP TRIGGER fails");

        Assert.True((await AskAsync(process, key: "b")).IsGranted);
    }

    [Fact]
    public async Task Process_ThatIsPausedInATransaction_IsNamedAsTheCause()
    {
        var process = Process(timeout: TimeSpan.FromMilliseconds(50));
        using var frozen = Connect();
        using var transaction = frozen.BeginTransaction();

        await AssertUnavailableAsync(process, "another process is paused");
    }

    [Fact]
    public async Task File_ThatIsDeletedWhileInUse_GrantsNoMore()
    {
        var process = Process();
        File.Delete(Path);

        await AssertUnavailableAsync(process, "deleted or moved");
    }
}
