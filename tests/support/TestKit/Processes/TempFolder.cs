namespace LockActors.TestKit;

/// <summary>A folder for the files of one test.</summary>
public sealed class TempFolder : IAsyncDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("lockactors-").FullName;

    public string PathOf(string name) => Path.Combine(_folder, name);

    public ValueTask DisposeAsync() => new(Folders.DeleteAsync(_folder));
}
