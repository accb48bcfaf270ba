using LockActors.Client;
using LockActors.FusionCache;
using Microsoft.Extensions.DependencyInjection;

namespace ZiggyCreatures.Caching.Fusion;

/// <summary>Configures FusionCache to use LockActors for its distributed locks.</summary>
public static class FusionCacheBuilderExtensions
{
    /// <summary>Uses the application's <see cref="ILockClient"/> (<c>AddLockClient()</c>) as the cache's distributed
    /// locker. This only has an effect if a distributed cache is configured.</summary>
    /// <param name="builder">The builder that <c>AddFusionCache()</c> returned.</param>
    public static IFusionCacheBuilder WithLockActors(this IFusionCacheBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder.WithDistributedLocker(
            static provider => new FusionCacheLocker(provider.GetRequiredService<ILockClient>()));
    }
}
