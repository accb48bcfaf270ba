using System.Net;
using LockActors;
using LockActors.Client;
using LockActors.Redis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;
using StackExchange.Redis;

namespace Shop;

/// <summary>Starts the hosts of one cluster. Each silo takes the next two of the ports.</summary>
public sealed class Cluster(string redis, Queue<int> ports)
{
    public Task<IHost> StartSiloAsync(bool hasLockGrains) => StartAsync(builder => builder.UseOrleans(silo =>
    {
        silo.UseRedisClustering(redis)
            .ConfigureEndpoints(IPAddress.Loopback, ports.Dequeue(), ports.Dequeue())
            .AddRedisGrainStorageAsDefault(options => options.ConfigurationOptions = ConfigurationOptions.Parse(redis))
            .AddIncomingGrainCallFilter<TenantFilter>()
            .Configure<ClusterMembershipOptions>(options => options.NumMissedProbesLimit = Patience.MissedProbes);
        AddEagerRebalancer(silo);
        if (hasLockGrains)
        {
            AddLocks(silo);
        }
    }));

    public Task<IHost> StartClientAsync() =>
        StartAsync(builder => builder.UseOrleansClient(client => client.UseRedisClustering(redis)));

    private static async Task<IHost> StartAsync(Action<HostApplicationBuilder> addOrleans)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        addOrleans(builder);
        builder.Logging.AddProvider(new WarningCounter());
        builder.Services.Configure<HostOptions>(options => options.ShutdownTimeout = Patience.Wait);
        builder.Services.AddLockClient(options =>
        {
            options.Acquire = new AcquireOptions { Ttl = Patience.Ttl };
            options.CleanupTimeout = Patience.Answer;
        }).UseOrleans();
        var host = builder.Build();
        await host.StartAsync();
        return host;
    }

    private static void AddEagerRebalancer(ISiloBuilder silo)
    {
        silo.AddActivationRebalancer();
        silo.Configure<DeploymentLoadPublisherOptions>(
            options => options.DeploymentLoadPublisherRefreshTime = TimeSpan.FromMilliseconds(250));
        silo.Configure<ActivationRebalancerOptions>(options =>
        {
            options.RebalancerDueTime = TimeSpan.FromMilliseconds(500);
            options.SessionCyclePeriod = TimeSpan.FromMilliseconds(500);
            options.MaxStagnantCycles = 1000;
            options.CycleNumberWeight = 1;
            options.SiloNumberWeight = 0;
        });
    }

    private void AddLocks(ISiloBuilder silo)
    {
        silo.Services.AddRedisLeaseStore(
            new RedisLeaseOptions { Masters = [redis], KeyPrefix = "shop:lock:", CommandTimeout = Patience.Answer });
        silo.AddLockGrains(options =>
            options.Limits = new LockLimits { ConfirmWindow = Patience.Answer, LivenessWindow = Patience.Answer });
    }
}
