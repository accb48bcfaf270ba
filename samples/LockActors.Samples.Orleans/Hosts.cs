using System.Net;
using LockActors.Redis;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;
using StackExchange.Redis;

namespace LockActors.Samples.Orleans;

/// <summary>Starts the silos and the client of one cluster.</summary>
internal sealed class Hosts(string redis, IConfiguration settings, FraudCheck fraudCheck)
{
    /// <summary>Each run has its own members, leases and stock, also in a Redis that was used before.</summary>
    private readonly string _cluster = $"shop-{Guid.NewGuid():N}";

    public Task<IHost> StartSiloAsync(string name, int siloPort, int gatewayPort)
    {
        var builder = NewBuilder();
        builder.Services.AddSingleton(fraudCheck);
        builder.Services.AddRedisLeaseStore(new RedisLeaseOptions
        {
            Masters = [redis],
            KeyPrefix = $"{_cluster}:lock:",

            // For this sample only: a Redis that has just started has lost no lease of it, and needs no grace period.
            YoungMasters = YoungMasters.Allow,
        });
        builder.UseOrleans(silo => silo
            .Configure<SiloOptions>(options => options.SiloName = name)
            .ConfigureEndpoints(IPAddress.Loopback, siloPort, gatewayPort)
            .UseRedisClustering(options => options.ConfigurationOptions = RedisOptions())
            .AddRedisGrainStorageAsDefault(options => options.ConfigurationOptions = RedisOptions())
            .Configure<ClusterMembershipOptions>(settings.GetSection("Membership"))

            // The rebalancer is eager here, so that the sample need not wait for minutes.
            .AddActivationRebalancer()
            .Configure<ActivationRebalancerOptions>(options =>
            {
                options.RebalancerDueTime = TimeSpan.FromSeconds(1);
                options.SessionCyclePeriod = TimeSpan.FromSeconds(2);
                options.CycleNumberWeight = 1;
                options.SiloNumberWeight = 0;
            })
            .AddLockGrains());
        return StartAsync(builder);
    }

    public Task<IHost> StartClientAsync()
    {
        var builder = NewBuilder();
        builder.UseOrleansClient(
            client => client.UseRedisClustering(options => options.ConfigurationOptions = RedisOptions()));
        return StartAsync(builder);
    }

    private async Task<IHost> StartAsync(HostApplicationBuilder builder)
    {
        builder.Services.Configure<ClusterOptions>(options => options.ClusterId = options.ServiceId = _cluster);
        var host = builder.Build();
        await host.StartAsync();
        return host;
    }

    private static HostApplicationBuilder NewBuilder()
    {
        var builder = Host.CreateApplicationBuilder();
        builder.Logging.SetMinimumLevel(LogLevel.Warning);

        // The watchdog of Orleans 10.4.2 reports a stall at each start that did not happen.
        builder.Logging.AddFilter("Orleans.Runtime.Watchdog", LogLevel.Error);
        return builder;
    }

    /// <summary>Keeps connecting, because Redis may still be starting.</summary>
    private ConfigurationOptions RedisOptions() => ConfigurationOptions.Parse($"{redis},abortConnect=false");
}
