using LockActors.Client;
using Medallion.Threading;

namespace LockActors.DistributedLock;

/// <summary>Adapts a lock to DistributedLock's <see cref="IDistributedLock"/>.</summary>
internal sealed class LockAdapter(ILockClient client, string name, LockMode mode)
    : LockAdapterBase<IDistributedSynchronizationHandle>(
        client, name, new() { Mode = mode }, static handle => new LockHandleAdapter(handle)),
    IDistributedLock;
