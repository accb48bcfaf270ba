using LockActors.Client;
using Medallion.Threading;

namespace LockActors.DistributedLock;

/// <summary>The handle of a read lock that can be upgraded to a write lock.</summary>
internal sealed class UpgradeableHandleAdapter(ILockHandle handle)
    : LockHandleAdapter(handle), IDistributedLockUpgradeableHandle
{
    public bool TryUpgradeToWriteLock(TimeSpan timeout, CancellationToken cancellationToken) =>
        SyncCall.Run(TryUpgradeToWriteLockAsync(timeout, cancellationToken));

    public void UpgradeToWriteLock(TimeSpan? timeout, CancellationToken cancellationToken) =>
        SyncCall.Run(UpgradeToWriteLockAsync(timeout, cancellationToken));

    // Not async, so that a usage error is thrown synchronously.
    public ValueTask<bool> TryUpgradeToWriteLockAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        var wait = TimeoutValidator.Require(timeout);
        var held = Handle;
        if (held.Mode != LockMode.Upgradeable)
        {
            throw new InvalidOperationException($"'{held.Key}' has already been upgraded.");
        }

        return cancellationToken.IsCancellationRequested
            ? ValueTask.FromCanceled<bool>(cancellationToken)
            : held.TryUpgradeAsync(wait, cancellationToken);
    }

    public ValueTask UpgradeToWriteLockAsync(TimeSpan? timeout, CancellationToken cancellationToken)
    {
        var wait = timeout ?? Timeout.InfiniteTimeSpan;
        return RequireAsync(TryUpgradeToWriteLockAsync(wait, cancellationToken), wait);
    }

    private async ValueTask RequireAsync(ValueTask<bool> upgrade, TimeSpan wait)
    {
        if (!await upgrade.ConfigureAwait(false))
        {
            // An infinite wait only ends early because of a deadlock.
            throw wait == Timeout.InfiniteTimeSpan
                ? new DeadlockException(
                    $"Another reader of '{Handle.Key}' waits for a lock that this caller holds. The read lock is kept.")
                : new TimeoutException(
                    $"'{Handle.Key}' still had other readers after {wait}. The read lock is kept.");
        }
    }
}
