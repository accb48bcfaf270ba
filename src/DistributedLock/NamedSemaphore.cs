using LockActors.Client;
using Medallion.Threading;

namespace LockActors.DistributedLock;

/// <summary>Adapts a semaphore to DistributedLock's interface. Each handle is one permit.</summary>
internal sealed class NamedSemaphore(ILockClient client, string name, int maxCount)
    : NamedLockBase<IDistributedSynchronizationHandle>(
        client, name, new() { Limit = maxCount }, static handle => new NamedLockHandle(handle)),
    IDistributedSemaphore
{
    public int MaxCount { get; } = maxCount;
}
