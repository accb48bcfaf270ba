using LockActors.Client;
using Medallion.Threading;

namespace LockActors.DistributedLock;

/// <summary>A reader-writer lock in which one reader at a time may upgrade to the write lock.</summary>
internal sealed class UpgradeableLockAdapter(ILockClient client, string name)
    : ReaderWriterLockAdapter(client, name), IDistributedUpgradeableReaderWriterLock
{
    private readonly LockAdapterBase<IDistributedLockUpgradeableHandle> _upgradeable = new(
        client, name, new() { Mode = LockMode.Upgradeable }, static handle => new UpgradeableHandleAdapter(handle));

    public IDistributedLockUpgradeableHandle? TryAcquireUpgradeableReadLock(
        TimeSpan timeout, CancellationToken cancellationToken) => _upgradeable.TryAcquire(timeout, cancellationToken);

    public IDistributedLockUpgradeableHandle AcquireUpgradeableReadLock(
        TimeSpan? timeout, CancellationToken cancellationToken) => _upgradeable.Acquire(timeout, cancellationToken);

    public ValueTask<IDistributedLockUpgradeableHandle?> TryAcquireUpgradeableReadLockAsync(
        TimeSpan timeout, CancellationToken cancellationToken) =>
        _upgradeable.TryAcquireAsync(timeout, cancellationToken);

    public ValueTask<IDistributedLockUpgradeableHandle> AcquireUpgradeableReadLockAsync(
        TimeSpan? timeout, CancellationToken cancellationToken) =>
        _upgradeable.AcquireAsync(timeout, cancellationToken);
}
