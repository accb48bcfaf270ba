using System.Net;
using LockActors.Actors;
using LockActors.Bench.Harness;
using LockActors.Bench.Systems;
using LockActors.Client;
using LockActors.Client.Http;
using LockActors.Redis;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;
using StackExchange.Redis;

namespace LockActors.Bench.Processes;

/// <summary>A process with one system's client, so that each has a heap, a thread pool and compiled code of its own.
/// </summary>
internal static class ClientRole
{
    /// <summary>The first argument of such a process. The second is its <see cref="Opening"/>.</summary>
    public const string Command = "client";

    /// <summary>The default cluster id and service id of the server.</summary>
    private const string ClusterId = "lockactors";

    public static async Task RunAsync(Opening opening)
    {
        var taker = await OpenAsync(opening);
        var holding = new Holding(taker);
        await Serving.RunAsync<Order>(Usage.Now(), async order =>
        {
            switch (order.Work)
            {
                case Work.Run:
                    return await Workers.RunAsync(order.Scenario!, taker, TimeSpan.FromSeconds(order.Seconds));
                case Work.Hold:
                    await holding.TakeAsync(order.Keys);
                    break;
                case Work.Drop:
                    var lost = holding.CountLost();
                    await holding.DropAsync();
                    return Usage.Now() with { Lost = lost };
                case Work.Once:
                    await holding.TakeOnceAsync(order.Keys);
                    break;
            }

            return Usage.Now(order.Work == Work.Collect);
        });
    }

    private static async Task<ILockTaker> OpenAsync(Opening opening) => opening.Kind switch
    {
        Kind.DistributedLock => new DistributedLockTaker(await Task.WhenAll(
            opening.MoreMasters.Prepend(opening.Redis).Select(async each => (await ConnectAsync(each)).GetDatabase()))),
        Kind.RedLockNet => new RedLockNetTaker([await ConnectAsync(opening.Redis)]),
        Kind.InProcess => OpenInProcess(opening),
        Kind.CoHosted => TakerOf(await StartSiloAsync(opening)),
        Kind.Grains or Kind.GrainsWithDistributedLock or Kind.GrainsWithMinimalGrain => await OpenGrainsAsync(opening),
        Kind.Orleans => TakerOf(await StartHostAsync(
            opening, host => host.UseOrleansClient(client => ConfigureClient(client, opening.Ports)))),
        Kind.Http => OpenHttp(opening.Ports[0]),
        Kind.Etcd => new EtcdTaker(opening.Ports[0]),
        _ => throw new ArgumentOutOfRangeException(nameof(opening)),
    };

    private static ClientTaker OpenInProcess(Opening opening)
    {
        var store = RedisLeaseStores.Create(new RedisLeaseOptions { Masters = [opening.Redis] });
        var options = new LockClientOptions();
        ConfigureReuse(options, opening.Reuse);
        return new ClientTaker(new LockClient(new LocalLockService(new LocalLockOptions { Store = store }), options));
    }

    private static async Task<ILockTaker> OpenGrainsAsync(Opening opening)
    {
        var grains = (await StartSiloAsync(opening)).GetRequiredService<IGrainFactory>();
        return new GrainTaker(grains, opening.Kind switch
        {
            Kind.Grains => new LockGrainTaker(grains),
            Kind.GrainsWithMinimalGrain => new MinimalGrainTaker(grains),
            _ => await OpenAsync(opening with { Kind = Kind.DistributedLock }),
        });
    }

    private static ClientTaker OpenHttp(int port) =>
        new(new LockClient(new HttpLockService(new Uri($"http://{IPAddress.Loopback}:{port}"))));

    private static ClientTaker TakerOf(IServiceProvider services) => new(services.GetRequiredService<ILockClient>());

    private static Task<IServiceProvider> StartSiloAsync(Opening opening) =>
        StartHostAsync(opening, host => host.UseOrleans(silo => ConfigureSilo(silo, opening)));

    private static async Task<IServiceProvider> StartHostAsync(
        Opening opening, Action<HostApplicationBuilder> useOrleans)
    {
        var builder = Host.CreateApplicationBuilder();
        builder.Logging.ClearProviders();
        useOrleans(builder);
        builder.Services.AddLockClient(options => ConfigureReuse(options, opening.Reuse)).UseOrleans();
        var host = builder.Build();
        await host.StartAsync();
        return host.Services;
    }

    private static void ConfigureReuse(LockClientOptions options, Reuse reuse)
    {
        if (reuse == Reuse.None)
        {
            options.MaxLocalHandoffs = 0;
        }
        else if (reuse == Reuse.Caching)
        {
            options.Acquire = new() { KeepIdle = TimeSpan.FromSeconds(1) };
        }
    }

    private static void ConfigureClient(IClientBuilder client, int[] gateways)
    {
        client.UseStaticClustering([.. gateways.Select(static port => new IPEndPoint(IPAddress.Loopback, port))]);
        client.Configure<ClusterOptions>(static cluster =>
        {
            cluster.ClusterId = ClusterId;
            cluster.ServiceId = ClusterId;
        });
    }

    private static void ConfigureSilo(ISiloBuilder silo, Opening opening)
    {
        silo.UseLocalhostClustering(
            opening.SiloPorts[^1], FreePorts.Find(1)[0], new IPEndPoint(IPAddress.Loopback, opening.SiloPorts[0]));

        // The manual recommends this size.
        silo.Configure<GrainDirectoryOptions>(static directory => directory.CacheSize = 100_000);
        if (opening.Kind is Kind.Grains or Kind.CoHosted)
        {
            silo.Services.AddRedisLeaseStore(new RedisLeaseOptions
            {
                Masters = [opening.Redis, .. opening.MoreMasters],
                YoungMasters = YoungMasters.Allow,
            });
            silo.AddLockGrains();
        }
        else if (opening.Kind == Kind.GrainsWithMinimalGrain)
        {
            silo.Services.AddSingleton(ConnectionMultiplexer.Connect(opening.Redis).GetDatabase());
        }
    }

    private static Task<ConnectionMultiplexer> ConnectAsync(string redis) =>
        ConnectionMultiplexer.ConnectAsync($"{redis},abortConnect=false");
}
