using LockActors.Actors;
using LockActors.Client.Orleans;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;
using Orleans.TestingHost;

namespace LockActors.Grains.Tests.RoundTrips;

/// <summary>One silo with lock grains, which the callers reach through an Orleans client.</summary>
internal sealed class GatedSiloHost : GatedHost
{
    /// <summary>The callers take turns on several services, so that no acquire gate holds one of them back.</summary>
    private const int Services = 16;

    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromMinutes(10);

    private readonly InProcessTestCluster _cluster;
    private readonly PushAwaitingRequests _requests;
    private OrleansLockService[] _services = [];
    private ActorTable? _table;
    private int _calls;

    private GatedSiloHost(ILeaseStore store, SimClock clock, Action onChanged)
        : base(store)
    {
        _requests = new(key => _table?.Find(key), onChanged);
        _cluster = PatientCluster.InProcessBuilder(1)
            .ConfigureClient(static client => client.Configure<ClientMessagingOptions>(
                static options => options.ResponseTimeout = ResponseTimeout))
            .ConfigureSilo((_, silo) =>
            {
                silo.Services.AddKeyedSingleton<TimeProvider>(TimeProviderNames.Grains, clock);
                silo.AddLockGrains(options => (options.Store, options.Limits) = (Store, Limits));
                silo.AddIncomingGrainCallFilter(_requests);
            })
            .Build();
    }

    public override ILockService Service => _services[_calls++ % Services];

    protected override ActorTable Table => _table!;

    protected override int AwaitingPush => _requests.Count;

    /// <param name="onChanged">Called when the state of a call may have changed.</param>
    public static async Task<GatedHost> StartAsync(ILeaseStore store, SimClock clock, Action onChanged)
    {
        var host = new GatedSiloHost(store, clock, onChanged);
        await host.ConnectAsync();
        await host._cluster.DeployAsync();
        host._table = host._cluster.GetSiloServiceProvider().GetRequiredService<LockGrainServices>().Table;

        // The clients' clock stands still, so that they neither poll nor time out.
        var stopped = new SimClock();
        host._services =
            [.. Enumerable.Range(0, Services).Select(_ => new OrleansLockService(host._cluster.Client, null, stopped))];
        return host;
    }

    public override void Attach(StoreGate gate)
    {
        base.Attach(gate);
        gate.PassesNextCallOf = Store.PlacesUnseen ? null : Store;
        _requests.Clear();
        _calls = 0;
    }

    public override async ValueTask DisposeAsync()
    {
        Array.ForEach(_services, static service => service.Dispose());
        await _cluster.StopAllSilosAsync();
        await _cluster.DisposeAsync();
    }
}
