using LockActors.Client;
using Medallion.Threading;

namespace LockActors.DistributedLock;

/// <summary>Makes the locks of DistributedLock out of those of a lock client. Leases are renewed until their handle is
/// disposed of, and have the client's time to live.</summary>
/// <remarks>Two locks of one name exclude each other, also within a process, and so does <see cref="ILockClient"/> on
/// the key that <see cref="LockKey.FromName"/> makes of the name. A lock for readers and a writer is that same lock,
/// and so is a semaphore: a holder of <c>CreateLock("a")</c> keeps out readers of <c>"a"</c>.</remarks>
/// <param name="client">Takes the locks. It stays the caller's.</param>
public sealed class DistributedLockProvider(ILockClient client)
    : IDistributedLockProvider, IDistributedUpgradeableReaderWriterLockProvider, IDistributedSemaphoreProvider
{
    private const int MostPermits = 10_000;

    private readonly ILockClient _client = client ?? throw new ArgumentNullException(nameof(client));

    /// <summary>Names a lock; nothing is taken yet.</summary>
    /// <param name="name">Any text. Names are compared letter by letter.</param>
    /// <exception cref="ArgumentNullException">The name is null.</exception>
    public IDistributedLock CreateLock(string name) => new NamedLock(_client, name, LockMode.Exclusive);

    /// <summary>Names a lock that many readers hold together, or one writer alone; nothing is taken yet. Readers and
    /// writers wait in one line, and none starves. A Redlock quorum without silos has no readers: it refuses
    /// them with <see cref="LockRejectedException"/>.</summary>
    /// <param name="name">Any text. Names are compared letter by letter.</param>
    /// <exception cref="ArgumentNullException">The name is null.</exception>
    public IDistributedReaderWriterLock CreateReaderWriterLock(string name) => new NamedReaderWriterLock(_client, name);

    /// <summary>Names a lock as <see cref="CreateReaderWriterLock"/> does; one of its readers at a time may become the
    /// writer without a release. <c>UseRedis</c> has no such readers: it refuses them with
    /// <see cref="LockRejectedException"/>.</summary>
    /// <param name="name">Any text. Names are compared letter by letter.</param>
    /// <exception cref="ArgumentNullException">The name is null.</exception>
    public IDistributedUpgradeableReaderWriterLock CreateUpgradeableReaderWriterLock(string name) =>
        new NamedUpgradeableLock(_client, name);

    /// <summary>Names a semaphore; nothing is taken yet. A Redlock quorum without silos has none: it refuses them with
    /// <see cref="LockRejectedException"/>.</summary>
    /// <param name="name">Any text. Names are compared letter by letter.</param>
    /// <param name="maxCount">How many handles there may be at a time. Range: 1 to 10,000. All who use the semaphore at
    /// a time name the same number; another one is refused.</param>
    /// <exception cref="ArgumentNullException">The name is null.</exception>
    /// <exception cref="ArgumentOutOfRangeException">The number is out of its range.</exception>
    public IDistributedSemaphore CreateSemaphore(string name, int maxCount)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(maxCount, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(maxCount, MostPermits);
        return new NamedSemaphore(_client, name, maxCount);
    }
}
