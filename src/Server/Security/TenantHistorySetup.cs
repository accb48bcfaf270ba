using LockActors.Monitoring;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;

namespace LockActors.Server.Security;

/// <summary>Passes the prefixes of the API keys to the contention history of this process, before its first lock.
/// </summary>
internal static class TenantHistorySetup
{
    /// <summary>Registers the prefixes, which a silo reads when it creates its history.</summary>
    public static void AddTo(IServiceCollection services) => services.TryAddSingleton(static provider =>
    {
        var prefixes = new TenantPrefixes();
        var keys = provider.GetRequiredService<IOptions<LockServerOptions>>().Value.Keys;
        prefixes.Add(keys.SelectMany(static key => key.Prefixes));
        return prefixes;
    });

    /// <summary>Passes the prefixes to a local lock service, which the application may have created itself.</summary>
    public static void Apply(IServiceProvider services) => services.GetRequiredService<ILockService>()
        .Find<IHasTenantPrefixes>()?.TenantPrefixes.Add(services.GetRequiredService<TenantPrefixes>().All);
}
