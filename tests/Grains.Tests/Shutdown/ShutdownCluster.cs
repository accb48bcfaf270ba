using System.Net;
using LockActors.Client;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;

namespace LockActors.Grains.Tests.Shutdown;

/// <summary>A silo that stays, and the applications that join it and stop. Their timeouts outlast a test, so a stop
/// that waits in vain fails it.</summary>
public sealed class ShutdownCluster : IAsyncLifetime
{
    internal static readonly TimeSpan Forever = TimeSpan.FromMinutes(9);

    private readonly IReadOnlyList<int> _ports = FreePorts.Find(2);
    private readonly SharedLeaseStore _store = new(TimeProvider.System);
    private IHost _silo = null!;

    public enum Role
    {
        Client,
        Silo,
        LastSilo,
    }

    public enum Order
    {
        HolderStopsFirst,
        OrleansStopsFirst,
        Concurrent,
    }

    public Task InitializeAsync()
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        AddSilo(builder, _ports[0], _ports[0], _ports[1]);
        _silo = builder.Build();
        return _silo.StartAsync();
    }

    public async Task DisposeAsync()
    {
        await _silo.StopAsync();
        _silo.Dispose();
    }

    internal async Task<bool> IsStoredAsync(LockKey key) => (await _store.LoadAsync(key)).Lease is not null;

    internal Task UntilFreeAsync(LockKey key) =>
        Poll.UntilAsync(async () => !await IsStoredAsync(key), $"the release of {key}", ChildProcess.Patience);

    internal async Task<IHost> StartAsync(Role role, Order order, Action<IServiceCollection> add, LogLines? log = null)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.AddProvider(log ?? new(LogLevel.None))
            .AddFilter(static (category, _) => category == typeof(LockClient).FullName);
        builder.Services.Configure<HostOptions>(options =>
            (options.ShutdownTimeout, options.ServicesStopConcurrently) = (3 * Forever, order == Order.Concurrent));
        builder.Services.AddLockClient(static options =>
        {
            options.Acquire = new AcquireOptions { Ttl = Forever, Wait = Forever };
            options.CleanupTimeout = TimeSpan.FromMinutes(1);
        }).UseOrleans();
        if (order != Order.HolderStopsFirst)
        {
            add(builder.Services);
        }

        if (role == Role.Client)
        {
            builder.UseOrleansClient(
                client => client.UseStaticClustering(new IPEndPoint(IPAddress.Loopback, _ports[1])));
        }
        else
        {
            var port = FreePorts.Find(1)[0];
            AddSilo(builder, port, role == Role.Silo ? _ports[0] : port, gateway: 0);
        }

        if (order == Order.HolderStopsFirst)
        {
            add(builder.Services);
        }

        PatientCluster.BePatient(builder.Services);
        var host = builder.Build();
        await host.StartAsync();
        return host;
    }

    private void AddSilo(HostApplicationBuilder builder, int port, int primary, int gateway) => builder.UseOrleans(
        silo => silo.ConfigureEndpoints(IPAddress.Loopback, port, gateway)
            .ConfigureServices(PatientCluster.BePatient)
            .Configure<SiloMessagingOptions>(static options =>
            {
                options.ClientGatewayShutdownNotificationTimeout = TimeSpan.Zero;
                options.WaitForMessageToBeQueuedForOutboundTime = TimeSpan.Zero;
            })
            .UseDevelopmentClustering(new IPEndPoint(IPAddress.Loopback, primary))
            .AddLockGrains(options => options.Store = _store));
}
