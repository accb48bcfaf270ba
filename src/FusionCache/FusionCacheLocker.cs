using LockActors.Client;
using Microsoft.Extensions.Logging;
using ZiggyCreatures.Caching.Fusion.Locking.Distributed;

namespace LockActors.FusionCache;

/// <summary>A distributed locker for FusionCache that prevents cache stampedes: only one process at a time computes a
/// missing value.</summary>
/// <remarks>FusionCache still computes the value if the lock times out or the lock service is unavailable, unless
/// <c>ReThrowDistributedLockerExceptions</c> is set.</remarks>
/// <param name="client">The lock client. The locker does not dispose it.</param>
public sealed class FusionCacheLocker(ILockClient client) : IFusionCacheDistributedLocker
{
    // FusionCache's default timeout is infinite. With an infinite wait the client would retry through an outage while
    // the cache has no value, so the wait is split into attempts of this length.
    private static readonly TimeSpan AttemptTimeout = TimeSpan.FromSeconds(2);

    private readonly ILockClient _client = client ?? throw new ArgumentNullException(nameof(client));

    /// <inheritdoc/>
    public async ValueTask<object?> AcquireLockAsync(
        string cacheName,
        string cacheInstanceId,
        string operationId,
        string key,
        string lockName,
        TimeSpan timeout,
        ILogger? logger,
        CancellationToken token)
    {
        var isEndless = timeout == Timeout.InfiniteTimeSpan;
        var options = new AcquireOptions { Wait = isEndless ? AttemptTimeout : timeout, Renewal = Renewal.Auto };
        ILockHandle? handle;
        do
        {
            handle = await _client.TryAcquireAsync(LockKey.FromName(lockName), options, token).ConfigureAwait(false);
        }
        while (handle is null && isEndless);
        return handle;
    }

    /// <inheritdoc/>
    public object? AcquireLock(
        string cacheName,
        string cacheInstanceId,
        string operationId,
        string key,
        string lockName,
        TimeSpan timeout,
        ILogger? logger,
        CancellationToken token) => SyncCall.Run(AcquireLockAsync(
            cacheName, cacheInstanceId, operationId, key, lockName, timeout, logger, token));

    /// <inheritdoc/>
    public ValueTask ReleaseLockAsync(
        string cacheName,
        string cacheInstanceId,
        string operationId,
        string key,
        string lockName,
        object? lockObj,
        ILogger? logger,
        CancellationToken token) => (lockObj as ILockHandle)?.DisposeAsync() ?? default;

    /// <inheritdoc/>
    public void ReleaseLock(
        string cacheName,
        string cacheInstanceId,
        string operationId,
        string key,
        string lockName,
        object? lockObj,
        ILogger? logger,
        CancellationToken token) => SyncCall.Run(ReleaseLockAsync(
            cacheName, cacheInstanceId, operationId, key, lockName, lockObj, logger, token));
}
