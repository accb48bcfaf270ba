using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.UpgradeExtensions;

/// <summary>A host with a meter factory, and with locks in its own memory.</summary>
internal static class LocalHost
{
    public static ServiceProvider Create(IMeterFactory? meters = null)
    {
        var services = new ServiceCollection().AddMetrics();
        if (meters is not null)
        {
            services.AddSingleton(meters);
        }

        services.AddLockClient(options => options.CleanupTimeout = Hosts.Patience).UseLocal();
        return services.BuildServiceProvider();
    }
}
