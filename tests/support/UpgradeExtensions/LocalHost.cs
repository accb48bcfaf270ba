using Microsoft.Extensions.DependencyInjection;

namespace LockActors.UpgradeExtensions;

/// <summary>A host with a meter factory, and with locks in its own memory.</summary>
internal static class LocalHost
{
    public static ServiceProvider Create()
    {
        var services = new ServiceCollection().AddMetrics();
        services.AddLockClient(options => options.CleanupTimeout = Hosts.Patience).UseLocal();
        return services.BuildServiceProvider();
    }
}
