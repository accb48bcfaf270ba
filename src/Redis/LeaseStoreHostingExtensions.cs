using LockActors.Actors;
using LockActors.Client;
using LockActors.Redis;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using StackExchange.Redis;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds lease stores in Redis to an application.</summary>
public static class LeaseStoreHostingExtensions
{
    /// <summary>Adds an <see cref="ILeaseStore"/> on the Redis masters that are named. The lock services of the
    /// application (<c>AddLockGrains</c>, <c>UseLocal</c>) keep their leases in it.</summary>
    /// <param name="services">The services of the application.</param>
    /// <param name="options">Where and how; checked here.</param>
    /// <exception cref="ArgumentException">An option is out of its range; the message names it and the
    /// range.</exception>
    public static IServiceCollection AddRedisLeaseStore(this IServiceCollection services, RedisLeaseOptions options)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(options);
        options.Validate();
        return services.AddSingleton(provider => Create(provider, options));
    }

    /// <summary>Adds an <see cref="ILeaseStore"/> for the lock client of this name alone, as a keyed
    /// service.</summary>
    /// <param name="services">The services of the application.</param>
    /// <param name="name">The name of the lock client: <c>AddLockClient(name).UseLocal()</c>.</param>
    /// <param name="options">Where and how; checked here.</param>
    /// <exception cref="ArgumentException">An option is out of its range; the message names it and the
    /// range.</exception>
    public static IServiceCollection AddRedisLeaseStore(
        this IServiceCollection services, string name, RedisLeaseOptions options)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentNullException.ThrowIfNull(options);
        options.Validate();
        return services.AddKeyedSingleton(name, (provider, _) => Create(provider, options));
    }

    /// <summary>Adds an <see cref="ILeaseStore"/> over a connection that the application has. It stays the
    /// application's and is not closed here.</summary>
    /// <param name="services">The services of the application.</param>
    /// <param name="connection">Finds the connection, for example
    /// <c>provider => provider.GetRequiredService&lt;IConnectionMultiplexer&gt;()</c>.</param>
    /// <param name="configure">Changes the options. Default: as they come.</param>
    public static IServiceCollection AddRedisLeaseStore(
        this IServiceCollection services,
        Func<IServiceProvider, IConnectionMultiplexer> connection,
        Action<RedisLeaseOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(connection);
        services.AddConfiguredStore(name: null, configure).ConnectBy(connection);
        return services;
    }

    /// <summary>Adds a lease store with the options of a name, which are checked when the application starts.</summary>
    internal static OptionsBuilder<RedisLeaseOptions> AddConfiguredStore(
        this IServiceCollection services, string? name, Action<RedisLeaseOptions>? configure)
    {
        if (name is null)
        {
            services.AddSingleton(provider => Create(provider, OptionsOf(provider, Options.Options.DefaultName)));
        }
        else
        {
            services.AddKeyedSingleton(name, (provider, _) => Create(provider, OptionsOf(provider, name)));
        }

        return services.AddCheckedOptions(name, static options => options.Validate(), configure);
    }

    internal static void ConnectBy(
        this OptionsBuilder<RedisLeaseOptions> options, Func<IServiceProvider, IConnectionMultiplexer> connection) =>
        options.Configure<IServiceProvider>(
            (options, provider) => options.Connections = [() => connection(provider)]);

    internal static RedisLeaseOptions OptionsOf(IServiceProvider provider, string? name) =>
        provider.GetRequiredService<IOptionsMonitor<RedisLeaseOptions>>().Get(name);

    private static ILeaseStore Create(IServiceProvider provider, RedisLeaseOptions options) => RedisLeaseStores.Create(
        options, provider.GetService<TimeProvider>(), provider.GetService<ILoggerFactory>());
}
