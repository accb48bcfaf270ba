using LockActors.Client;
using Medallion.Threading;

namespace LockActors.DistributedLock;

/// <summary>The members that DistributedLock's interfaces share: acquire and try-acquire, each synchronous and
/// asynchronous. It has no mutable state, and may be shared.</summary>
/// <param name="kind">The lock's mode or semaphore limit.</param>
/// <param name="wrap">Wraps a lock handle in the handle type of the interface.</param>
internal class LockAdapterBase<THandle>(
    ILockClient client, string name, AcquireOptions kind, Func<ILockHandle, THandle> wrap)
    where THandle : class, IDistributedSynchronizationHandle
{
    private readonly LockKey _key = LockKey.FromName(name);

    public string Name { get; } = name;

    public THandle? TryAcquire(TimeSpan timeout = default, CancellationToken cancellationToken = default) =>
        SyncCall.Run(TryAcquireAsync(timeout, cancellationToken));

    public THandle Acquire(TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        SyncCall.Run(AcquireAsync(timeout, cancellationToken));

    public ValueTask<THandle?> TryAcquireAsync(
        TimeSpan timeout = default, CancellationToken cancellationToken = default) =>
        TryAcquireAsync(Options(timeout), cancellationToken);

    public ValueTask<THandle> AcquireAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        AcquireAsync(Options(timeout ?? Timeout.InfiniteTimeSpan), cancellationToken);

    // Not async: the client tracks the caller's held locks in an AsyncLocal, for deadlock detection.
    private ValueTask<THandle?> TryAcquireAsync(AcquireOptions options, CancellationToken cancellationToken) =>
        cancellationToken.IsCancellationRequested
            ? ValueTask.FromCanceled<THandle?>(cancellationToken)
            : WrapOrNullAsync(client.TryAcquireAsync(_key, options, cancellationToken));

    private ValueTask<THandle> AcquireAsync(AcquireOptions options, CancellationToken cancellationToken) =>
        cancellationToken.IsCancellationRequested
            ? ValueTask.FromCanceled<THandle>(cancellationToken)
            : WrapAsync(client.AcquireAsync(_key, options, cancellationToken));

    private async ValueTask<THandle?> WrapOrNullAsync(ValueTask<ILockHandle?> acquire) =>
        await acquire.ConfigureAwait(false) is { } handle ? wrap(handle) : null;

    private async ValueTask<THandle> WrapAsync(ValueTask<ILockHandle> acquire)
    {
        try
        {
            return wrap(await acquire.ConfigureAwait(false));
        }
        catch (LockDeadlockException error)
        {
            throw new DeadlockException(error.Message, error);
        }
        catch (LockTimeoutException error)
        {
            throw new TimeoutException(error.Message, error);
        }
    }

    /// <summary>Overrides the client's options: the interface decides the kind of lock, and its handles need automatic
    /// renewal and a loss signal.</summary>
    private AcquireOptions Options(TimeSpan timeout) => kind with
    {
        Wait = TimeoutValidator.Require(timeout),
        Renewal = Renewal.Auto,
        LossPolicy = LossPolicy.Cancel,
    };
}
