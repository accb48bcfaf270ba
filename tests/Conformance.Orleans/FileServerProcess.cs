using LockActors.TestKit;

namespace LockActors.Conformance.Orleans;

/// <summary>A server that keeps leases in a file.</summary>
public sealed class FileServerProcess : ServerProcess
{
    /// <inheritdoc/>
    public override string? WhyMissing => null;

    /// <inheritdoc/>
    protected override Task<(IAsyncDisposable Store, string[] Args)> StartStoreAsync()
    {
        var folder = new TempFolder();
        StoreFile = folder.PathOf("locks.db");
        return Task.FromResult<(IAsyncDisposable, string[])>((folder, ["--store", "file", "--Store:Path", StoreFile]));
    }
}
