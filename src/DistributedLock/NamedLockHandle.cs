using LockActors.Client;
using Medallion.Threading;

namespace LockActors.DistributedLock;

/// <summary>A lock that is held. Nothing but its holder refers to it, so that the lock client notices when it is
/// dropped.</summary>
internal class NamedLockHandle(ILockHandle handle) : IDistributedSynchronizationHandle
{
    private ILockHandle? _handle = handle;

    public ILockHandle Handle =>
        Volatile.Read(ref _handle) ?? throw new ObjectDisposedException(nameof(IDistributedSynchronizationHandle));

    public CancellationToken HandleLostToken => Handle.LostToken;

    public void Dispose() => SyncCall.Run(DisposeAsync());

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _handle, null) is { } held)
        {
            await held.DisposeAsync().ConfigureAwait(false);
        }
    }
}
