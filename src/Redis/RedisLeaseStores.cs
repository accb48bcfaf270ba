using LockActors.Actors;
using LockActors.Redis.Redlock;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace LockActors.Redis;

/// <summary>Creates Redis lease stores.</summary>
public static class RedisLeaseStores
{
    /// <summary>Creates a lease store on one Redis, or on a Redlock quorum if the options name several masters. It
    /// connects on first use, or with <see cref="YoungMasters.CatchUp"/> at once.</summary>
    /// <param name="options">The masters and other options.</param>
    /// <param name="time">The time provider. Default: <see cref="TimeProvider.System"/>.</param>
    /// <param name="log">The logger factory. Default: none.</param>
    /// <returns>The store, which implements <see cref="IAsyncDisposable"/>.</returns>
    /// <exception cref="ArgumentException">An option is invalid. The message names the option and its
    /// range.</exception>
    public static ILeaseStore Create(RedisLeaseOptions options, TimeProvider? time = null, ILoggerFactory? log = null)
    {
        ArgumentNullException.ThrowIfNull(options);
        options.Validate();
        var clocks = time ?? TimeProvider.System;
        var logger = (log ?? NullLoggerFactory.Instance).CreateLogger("LockActors.Redis");
        if (TrailingWhiteSpace.Of(options.KeyPrefix) is { } end)
        {
            logger.PrefixEndsWithWhiteSpace(options.KeyPrefix.TrimEnd(), end);
        }

        return options.Masters.Count + options.Connections.Count == 1
            ? new RedisLeaseStore(options, clocks, logger)
            : new RedlockLeaseStore(options, clocks, logger);
    }
}
