using LockActors.Client;
using Medallion.Threading;

namespace LockActors.DistributedLock;

/// <summary>Adapts a semaphore to DistributedLock's interface. Each handle is one permit.</summary>
internal sealed class SemaphoreAdapter(ILockClient client, string name, int maxCount)
    : LockAdapterBase<IDistributedSynchronizationHandle>(
        client, name, new() { Limit = maxCount }, static handle => new LockHandleAdapter(handle)),
    IDistributedSemaphore
{
    public int MaxCount { get; } = maxCount;
}
