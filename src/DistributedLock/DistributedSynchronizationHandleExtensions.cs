using LockActors.Client;
using LockActors.DistributedLock;

namespace Medallion.Threading;

/// <summary>Exposes the features of a LockActors lock that DistributedLock's handle interface lacks.</summary>
public static class DistributedSynchronizationHandleExtensions
{
    /// <summary>Returns the underlying <see cref="ILockHandle"/>, which has the fencing token.</summary>
    /// <param name="handle">A handle of <see cref="DistributedLockProvider"/>.</param>
    /// <exception cref="ArgumentException">The handle belongs to another library.</exception>
    /// <exception cref="ObjectDisposedException">The handle was disposed of.</exception>
    public static ILockHandle AsLockHandle(this IDistributedSynchronizationHandle handle)
    {
        ArgumentNullException.ThrowIfNull(handle);
        return handle is LockHandleAdapter held
            ? held.Handle
            : throw new ArgumentException(
                $"A {handle.GetType().Name} is not a lock of LockActors and has no fencing token.", nameof(handle));
    }
}
