using System.Net;
using LockActors.Actors;
using LockActors.Bench.Harness;
using LockActors.Bench.Systems;
using LockActors.Client;
using LockActors.Client.Http;
using LockActors.Cluster;
using LockActors.Redis;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using StackExchange.Redis;

namespace LockActors.Bench.Processes;

/// <summary>A process with one system's client, or all of that system: each has a heap, a thread pool and compiled code
/// of its own.</summary>
internal static class ClientRole
{
    public static async Task RunAsync(Opening opening)
    {
        var contender = opening.Contender;
        await using var cluster = contender.Kind == Kind.Cluster
            ? await LocalCluster.StartAsync(contender.Silos, contender.Home)
            : null;
        var taker = cluster is null
            ? await OpenAsync(contender.Kind, opening.Port, opening.Masters)
            : await OpenAsync(cluster);
        var holding = new Holding(taker);
        await Serving.RunAsync(Usage.Now(), async order =>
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

    public static async Task<ILockTaker> OpenAsync(Kind kind, int port, string[] masters)
    {
        switch (kind)
        {
            case Kind.Spin:
                return new SpinTaker((await ConnectAsync(masters))[0].GetDatabase());
            case Kind.DistributedLock:
                return new DistributedLockTaker(
                    [.. (await ConnectAsync(masters)).Select(connection => connection.GetDatabase())]);
            case Kind.RedLockNet:
                return new RedLockNetTaker(await ConnectAsync(masters));
            case Kind.InProcess:
                var store = Leases.Options(masters, "local") is { } leases
                    ? RedisLeaseStores.Create(leases)
                    : NoLeaseStore.Instance;
                return new ClientTaker(new LockClient(new LocalLockService(new LocalLockOptions { Store = store })));
            case Kind.File:
                return new ClientTaker(Sqlite.FileLocks.Create(masters[0]));
            case Kind.FileSystem:
                return new FileSystemTaker(new(masters[0]));
            case Kind.Http:
                return new ClientTaker(new LockClient(
                    new HttpLockService(new Uri($"http://{IPAddress.Loopback}:{port}"))));
            default:
                return await OpenOrleansAsync(kind, port, masters);
        }
    }

    private static async Task<ILockTaker> OpenAsync(LocalCluster cluster)
    {
        var client = await cluster.ConnectAsync();
        await cluster.UntilWholeAsync(client);
        return new ClientTaker(client.Locks);
    }

    private static async Task<ILockTaker> OpenOrleansAsync(Kind kind, int gateway, string[] masters)
    {
        var builder = Host.CreateApplicationBuilder();
        builder.Logging.ClearProviders();
        if (kind is Kind.Tcp or Kind.TcpKept or Kind.TcpEcho)
        {
            builder.UseOrleansClient(client => client.UseLocalhostClustering(gateway));
        }
        else
        {
            var ports = FreePorts.Find(2);
            builder.UseOrleans(
                silo => SiloRole.Configure(silo, ports[0], ports[1], Leases.Options(masters, "co-hosted")));
        }

        var keepIdle = TimeSpan.FromSeconds(kind == Kind.TcpKept ? 1 : 0);
        builder.Services.AddLockClient(options => options.Acquire = new AcquireOptions { KeepIdle = keepIdle })
            .UseOrleans();
        var host = builder.Build();
        await host.StartAsync();
        return kind is Kind.TcpEcho or Kind.CoHostedEcho
            ? new EchoTaker(host.Services.GetRequiredService<IGrainFactory>())
            : new ClientTaker(host.Services.GetRequiredService<ILockClient>());
    }

    private static Task<ConnectionMultiplexer[]> ConnectAsync(string[] masters) => Task.WhenAll(
        masters.Select(static master => ConnectionMultiplexer.ConnectAsync($"{master},abortConnect=false")));
}
