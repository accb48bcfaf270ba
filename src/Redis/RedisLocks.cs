using LockActors.Actors;
using LockActors.Client;
using Microsoft.Extensions.Logging;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>Makes lock clients over a Redis, without a container and without a lock server.</summary>
public static class RedisLocks
{
    /// <summary>A lock client over one Redis.</summary>
    /// <param name="master">Its connection string, such as <c>localhost:6379</c>.</param>
    /// <param name="options">How the client works. Default: <see cref="LockClientOptions"/> as it comes.</param>
    /// <returns>A client, one for the whole application; dispose it at the end.</returns>
    /// <exception cref="ArgumentException">An option is out of its range; the message names both.</exception>
    public static LockClient Create(string master, LockClientOptions? options = null) =>
        Create(new RedisLeaseOptions { Masters = [master] }, options);

    /// <summary>A lock client over a connection that the application has and keeps.</summary>
    /// <param name="connection">The connection.</param>
    /// <param name="options">How the client works. Default: <see cref="LockClientOptions"/> as it comes.</param>
    /// <inheritdoc cref="Create(string, LockClientOptions?)"/>
    public static LockClient Create(IConnectionMultiplexer connection, LockClientOptions? options = null) =>
        Create(new RedisLeaseOptions { Connections = [() => connection] }, options);

    /// <summary>A lock client over one Redis, or over a Redlock quorum when several masters are named.</summary>
    /// <param name="leases">Where and how leases are kept.</param>
    /// <param name="options">How the client works. Default: <see cref="LockClientOptions"/> as it comes.</param>
    /// <param name="log">Where lost locks and failures are logged. Default: nowhere.</param>
    /// <inheritdoc cref="Create(string, LockClientOptions?)"/>
    public static LockClient Create(
        RedisLeaseOptions leases, LockClientOptions? options = null, ILoggerFactory? log = null)
    {
        var store = RedisLeaseStores.Create(leases, log: log);
        var service = new LocalLockService(new LocalLockOptions { Store = store, Limits = leases.Limits });
        return new LockClient(service, options, log: log?.CreateLogger<LockClient>())
        {
            Owned = [service, (IAsyncDisposable)store],
        };
    }
}
