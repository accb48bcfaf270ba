using System.Net;
using System.Reflection;
using LockActors.Redis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;
using Orleans.Serialization;

namespace LockActors.UpgradeClient;

/// <summary>An application's own silo with lock grains, and otherwise Orleans' default settings.</summary>
internal static class ApplicationSilo
{
    /// <summary>Prints "ready", its warnings and the events of its store, and runs until SIGTERM.</summary>
    /// <param name="redis">The Redis of the membership table.</param>
    /// <param name="role">The first argument of the program.</param>
    public static async Task RunAsync(
        string redis,
        RedisLeaseOptions store,
        string clusterId,
        int port,
        int gatewayPort,
        string role,
        ApplicationSetup setup)
    {
        using var host = new HostBuilder()
            .UseConsoleLifetime()
            .ConfigureLogging(static logging => logging
                .SetMinimumLevel(LogLevel.Warning)
                .AddFilter("LockActors.Redis", LogLevel.Information)
                .AddSimpleConsole(static console => (console.SingleLine, console.TimestampFormat) = (true, "mm:ss.f ")))

            // The build against a release has no code generator that would list its assemblies.
            .ConfigureServices(static services => services
                .AddSerializer(static serializer => serializer
                    .AddAssembly(Assembly.Load("LockActors.Contracts"))
                    .AddAssembly(Assembly.Load("LockActors.Grains"))))
            .UseOrleans(silo => setup.AddFilter(silo)
                .UseRedisClustering(redis)
                .Configure<ClusterOptions>(
                    options => (options.ClusterId, options.ServiceId) = (clusterId, "lockactors"))
                .ConfigureEndpoints(IPAddress.Loopback, port, gatewayPort)
                .AddLocks(setup.HasLockGrains ? store : null, inGrainStorage: role == "storage-silo"))
            .Build();
        await host.StartAsync();
        Console.WriteLine("ready");
        if (role == "steady-silo")
        {
            await Input.ReadLineAsync();
            setup.EnterTenant();
            await GrainLocks.RunSteadyLoadAsync(host.Services.GetRequiredService<IGrainFactory>());
        }

        await host.WaitForShutdownAsync();
    }

    private static ISiloBuilder AddLocks(this ISiloBuilder silo, RedisLeaseOptions? store, bool inGrainStorage)
    {
        if (store is null)
        {
            return silo;
        }

        var limits = new LockLimits { MaxTtl = store.MaxTtl };
#if GRAIN_STORAGE
        if (inGrainStorage)
        {
            var redis = StackExchange.Redis.ConfigurationOptions.Parse(store.Masters[0]);
            return silo.AddRedisGrainStorage("leases", storage => storage.ConfigurationOptions = redis)
                .AddLockGrains(options => options.Limits = limits)
                .StoreIn("leases");
        }
#endif
        silo.Services.AddRedisLeaseStore(store);
        return silo.AddLockGrains(options => options.Limits = limits);
    }
}
