using LockActors.Client;
using Medallion.Threading;

namespace LockActors.DistributedLock;

/// <summary>Adapts a lock's shared and exclusive modes to DistributedLock's reader-writer lock interface.</summary>
internal class ReaderWriterLockAdapter(ILockClient client, string name) : IDistributedReaderWriterLock
{
    private readonly LockAdapter _read = new(client, name, LockMode.Shared);
    private readonly LockAdapter _write = new(client, name, LockMode.Exclusive);

    public string Name => _write.Name;

    public IDistributedSynchronizationHandle? TryAcquireReadLock(
        TimeSpan timeout, CancellationToken cancellationToken) => _read.TryAcquire(timeout, cancellationToken);

    public IDistributedSynchronizationHandle AcquireReadLock(TimeSpan? timeout, CancellationToken cancellationToken) =>
        _read.Acquire(timeout, cancellationToken);

    public ValueTask<IDistributedSynchronizationHandle?> TryAcquireReadLockAsync(
        TimeSpan timeout, CancellationToken cancellationToken) => _read.TryAcquireAsync(timeout, cancellationToken);

    public ValueTask<IDistributedSynchronizationHandle> AcquireReadLockAsync(
        TimeSpan? timeout, CancellationToken cancellationToken) => _read.AcquireAsync(timeout, cancellationToken);

    public IDistributedSynchronizationHandle? TryAcquireWriteLock(
        TimeSpan timeout, CancellationToken cancellationToken) => _write.TryAcquire(timeout, cancellationToken);

    public IDistributedSynchronizationHandle AcquireWriteLock(TimeSpan? timeout, CancellationToken cancellationToken) =>
        _write.Acquire(timeout, cancellationToken);

    public ValueTask<IDistributedSynchronizationHandle?> TryAcquireWriteLockAsync(
        TimeSpan timeout, CancellationToken cancellationToken) => _write.TryAcquireAsync(timeout, cancellationToken);

    public ValueTask<IDistributedSynchronizationHandle> AcquireWriteLockAsync(
        TimeSpan? timeout, CancellationToken cancellationToken) => _write.AcquireAsync(timeout, cancellationToken);
}
