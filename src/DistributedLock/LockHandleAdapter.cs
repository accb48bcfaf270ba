using LockActors.Client;
using Medallion.Threading;

namespace LockActors.DistributedLock;

/// <summary>Adapts a lock handle to DistributedLock's handle interface. Only the holder references it, so that the lock
/// client can detect a leaked handle.</summary>
internal class LockHandleAdapter(ILockHandle handle) : IDistributedSynchronizationHandle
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
