using LockActors.Client;
using Medallion.Threading;

namespace LockActors.DistributedLock;

/// <summary>Adapts a lock to DistributedLock's <see cref="IDistributedLock"/>.</summary>
internal sealed class NamedLock(ILockClient client, string name, LockMode mode)
    : NamedLockBase<IDistributedSynchronizationHandle>(
        client, name, new() { Mode = mode }, static handle => new NamedLockHandle(handle)),
    IDistributedLock;
