using LockActors.Actors;
using LockActors.Client;
using Microsoft.Extensions.Logging;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>Creates lock clients that use Redis directly, without dependency injection or a lock server.</summary>
public static class RedisLocks
{
    /// <summary>Creates a lock client that stores its leases in one Redis.</summary>
    /// <param name="master">The connection string, such as <c>localhost:6379</c>.</param>
    /// <param name="options">The client's options. Default: those of <see cref="LockClientOptions"/>.</param>
    /// <returns>A client. Use one for the whole application, and dispose of it at shutdown.</returns>
    /// <exception cref="ArgumentException">An option is invalid. The message names the option and its
    /// range.</exception>
    public static LockClient Create(string master, LockClientOptions? options = null) =>
        Create(new RedisLeaseOptions { Masters = [master] }, options);

    /// <summary>Creates a lock client that uses the application's own Redis connection, and never closes it.</summary>
    /// <param name="connection">The connection.</param>
    /// <param name="options">The client's options. Default: those of <see cref="LockClientOptions"/>.</param>
    /// <inheritdoc cref="Create(string, LockClientOptions?)"/>
    public static LockClient Create(IConnectionMultiplexer connection, LockClientOptions? options = null) =>
        Create(new RedisLeaseOptions { Connections = [() => connection] }, options);

    /// <summary>Creates a lock client on one Redis, or on a Redlock quorum if the options name several
    /// masters.</summary>
    /// <param name="leases">The masters and other options of the lease store.</param>
    /// <param name="options">The client's options. Default: those of <see cref="LockClientOptions"/>.</param>
    /// <param name="log">The logger factory, for lost locks and failures. Default: none.</param>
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
