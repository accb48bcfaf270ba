using LockActors.Client;
using Medallion.Threading;

namespace LockActors.DistributedLock;

/// <summary>A reader-writer lock in which one reader at a time may upgrade to the write lock.</summary>
internal sealed class NamedUpgradeableLock(ILockClient client, string name)
    : NamedReaderWriterLock(client, name), IDistributedUpgradeableReaderWriterLock
{
    private readonly NamedLockBase<IDistributedLockUpgradeableHandle> _upgradeable = new(
        client, name, new() { Mode = LockMode.Upgradeable }, static handle => new NamedUpgradeableHandle(handle));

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
