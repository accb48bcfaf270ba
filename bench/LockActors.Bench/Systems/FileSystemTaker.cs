using Medallion.Threading.FileSystem;

namespace LockActors.Bench.Systems;

/// <summary>DistributedLock.FileSystem with its defaults.</summary>
internal sealed class FileSystemTaker(DirectoryInfo folder) : ILockTaker
{
    public async ValueTask<object> TakeAsync(LockKey key) =>
        await new FileDistributedLock(folder, key.Value).AcquireAsync();

    public ValueTask ReleaseAsync(LockKey key, object taken) => ((IAsyncDisposable)taken).DisposeAsync();
}
