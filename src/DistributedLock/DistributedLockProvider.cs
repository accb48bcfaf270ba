using LockActors.Client;
using Medallion.Threading;

namespace LockActors.DistributedLock;

/// <summary>Implements the provider interfaces of the DistributedLock library on top of a lock client. Leases have the
/// client's TTL, and are renewed until their handle is disposed.</summary>
/// <remarks>Two locks with the same name exclude each other, even within a process. They also exclude
/// <see cref="ILockClient"/> callers that use the key from <see cref="LockKey.FromName"/>. Locks, reader-writer locks
/// and semaphores share one namespace: a holder of <c>CreateLock("a")</c> blocks readers of <c>"a"</c>.</remarks>
/// <param name="client">The lock client. The provider does not dispose it.</param>
public sealed class DistributedLockProvider(ILockClient client)
    : IDistributedLockProvider, IDistributedUpgradeableReaderWriterLockProvider, IDistributedSemaphoreProvider
{
    private const int MostPermits = 10_000;

    private readonly ILockClient _client = client ?? throw new ArgumentNullException(nameof(client));

    /// <summary>Creates an exclusive lock object without acquiring it.</summary>
    /// <param name="name">Any string. Names are compared ordinally.</param>
    /// <exception cref="ArgumentNullException">The name is null.</exception>
    public IDistributedLock CreateLock(string name) => new LockAdapter(_client, name, LockMode.Exclusive);

    /// <summary>Creates a reader-writer lock object without acquiring it. Readers and writers wait in one FIFO queue,
    /// so neither starves. A Redlock quorum without silos does not support read locks, and throws
    /// <see cref="LockRejectedException"/>.</summary>
    /// <param name="name">Any string. Names are compared ordinally.</param>
    /// <exception cref="ArgumentNullException">The name is null.</exception>
    public IDistributedReaderWriterLock CreateReaderWriterLock(string name) =>
        new ReaderWriterLockAdapter(_client, name);

    /// <summary>Creates a reader-writer lock object like <see cref="CreateReaderWriterLock"/>, in which one reader at a
    /// time may upgrade to the write lock without releasing. <c>UseRedis</c> does not support upgradeable read locks,
    /// and throws <see cref="LockRejectedException"/>.</summary>
    /// <param name="name">Any string. Names are compared ordinally.</param>
    /// <exception cref="ArgumentNullException">The name is null.</exception>
    public IDistributedUpgradeableReaderWriterLock CreateUpgradeableReaderWriterLock(string name) =>
        new UpgradeableLockAdapter(_client, name);

    /// <summary>Creates a semaphore object without acquiring it. A Redlock quorum without silos does not support
    /// semaphores, and throws <see cref="LockRejectedException"/>.</summary>
    /// <param name="name">Any string. Names are compared ordinally.</param>
    /// <param name="maxCount">The maximum number of concurrent holders. Range: 1 to 10,000. All concurrent users must
    /// specify the same number; a different one is rejected.</param>
    /// <exception cref="ArgumentNullException">The name is null.</exception>
    /// <exception cref="ArgumentOutOfRangeException">The number is out of range.</exception>
    public IDistributedSemaphore CreateSemaphore(string name, int maxCount)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(maxCount, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(maxCount, MostPermits);
        return new SemaphoreAdapter(_client, name, maxCount);
    }
}
