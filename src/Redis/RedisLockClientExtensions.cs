using LockActors;
using LockActors.Redis;
using StackExchange.Redis;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Lets the lock client keep its leases in Redis, without a lock server.</summary>
public static class RedisLockClientExtensions
{
    private const string Choose = "UseRedis()";

    /// <summary>Lets the lock client use locks that live in its own process, with their leases in Redis:
    /// <c>AddRedisLeaseStore</c> and <c>UseLocal</c> in one.</summary>
    /// <param name="builder">What <c>AddLockClient()</c> returned.</param>
    /// <param name="master">The connection string of the one Redis. It replaces
    /// <see cref="RedisLeaseOptions.Masters"/>, so leave it out for a quorum. Default: null, the options name the
    /// masters.</param>
    /// <param name="configure">Changes the options, which have the name of the client. Default: as they come from
    /// <c>services.Configure&lt;RedisLeaseOptions&gt;(...)</c>.</param>
    /// <exception cref="InvalidOperationException">The client has a transport already; the message names
    /// both.</exception>
    public static LockClientBuilder UseRedis(
        this LockClientBuilder builder, string? master = null, Action<RedisLeaseOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        UseLocalService(builder);
        var options = builder.Services.AddConfiguredStore(builder.Name, configure);
        if (master is not null)
        {
            options.Configure(options => options.Masters = [master]);
        }

        return builder;
    }

    /// <summary>The same over a connection that the application has. It stays the application's and is not closed
    /// here.</summary>
    /// <param name="builder">What <c>AddLockClient()</c> returned.</param>
    /// <param name="connection">Finds the connection, for example
    /// <c>provider => provider.GetRequiredService&lt;IConnectionMultiplexer&gt;()</c>.</param>
    /// <param name="configure">Changes the options. Default: as they come.</param>
    /// <exception cref="InvalidOperationException">The client has a transport already; the message names
    /// both.</exception>
    public static LockClientBuilder UseRedis(
        this LockClientBuilder builder,
        Func<IServiceProvider, IConnectionMultiplexer> connection,
        Action<RedisLeaseOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(connection);
        UseLocalService(builder);
        builder.Services.AddConfiguredStore(builder.Name, configure).ConnectBy(connection);
        return builder;
    }

    private static void UseLocalService(LockClientBuilder builder) => LocalLockServiceExtensions.Use(
        builder,
        Choose,
        options: null,
        defaults: provider => new() { Limits = LeaseStoreHostingExtensions.OptionsOf(provider, builder.Name).Limits });
}
