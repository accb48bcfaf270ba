using System.Reflection;
using LockActors.Client.Http;
using LockActors.Client.Orleans;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;
using Orleans.Serialization;

namespace LockActors.UpgradeClient;

/// <summary>A way to the locks of the cluster.</summary>
internal sealed class Connection(ILockService service, IHost? host = null) : IAsyncDisposable
{
    public ILockService Service => service;

    public IGrainFactory Grains => (IGrainFactory)host!.Services.GetService(typeof(IClusterClient))!;

    public static Connection OverHttp(Uri server) => new(new HttpLockService(server));

    public static async Task<Connection> OverOrleansAsync(string membership, string clusterId, bool hasDefaults = false)
    {
        var host = new HostBuilder()
            .ConfigureLogging(static logging => logging.SetMinimumLevel(LogLevel.Error)
                .AddSimpleConsole(static log => (log.SingleLine, log.TimestampFormat) = (true, "mm:ss.f ")))
            .UseOrleansClient(client =>
            {
                client.UseRedisClustering(membership);
                client.Services.AddSerializer(
                    static serializer => serializer.AddAssembly(Assembly.Load("LockActors.Contracts")));
                client.Configure<ClusterOptions>(
                    options => (options.ClusterId, options.ServiceId) = (clusterId, "lockactors"));
                if (hasDefaults)
                {
                    client.Services.AddLogging(static logging => logging.AddFilter("LockActors", LogLevel.Information));
                    return;
                }

                client.Services.AddLogging(static logging => logging.AddFilter("Orleans", LogLevel.None)
                    .AddFilter("LockActors.Client.Orleans", LogLevel.Information));
                client.Configure<GatewayOptions>(
                    static options => options.GatewayListRefreshPeriod = TimeSpan.FromSeconds(2));
                client.Configure<ClientMessagingOptions>(static options => options.CancelRequestOnTimeout = true);
            })
            .Build();

        // A client with Orleans' defaults would learn of further silos a minute late, so it is told when all are up.
        await (hasDefaults ? Input.ReadLineAsync() : Task.CompletedTask);
        await host.StartAsync();
        var cluster = (IClusterClient)host.Services.GetService(typeof(IClusterClient))!;
        return new Connection(new OrleansLockService(cluster), host);
    }

    public async ValueTask DisposeAsync()
    {
        (service as IDisposable)?.Dispose();
        if (host is not null)
        {
            await host.StopAsync();
            host.Dispose();
        }
    }
}
