using System.Net;
using LockActors.Grains;
using LockActors.TestKit;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace LockActors.Simulation;

/// <summary>A silo with the services that its lock grains share. It hosts one key.</summary>
internal sealed class Silo : IActivationHost, ILocalSiloDetails, IServiceProvider
{
    private readonly Cluster _cluster;
    private readonly SimulationRun _run;
    private Activation? _activation;

    public Silo(Cluster cluster, SimulationRun run, int number)
    {
        _cluster = cluster;
        _run = run;
        SiloAddress = SiloAddress.New(IPAddress.Loopback, number, number);
        Node = run.NewNode($"silo {number}", run.SiloClockError);
        Services = new LockGrainServices(
            Options.Create(new LockGrainOptions { Limits = run.Limits, Store = run.Store.Connect(Node) }),
            Options.Create(new ClusterOptions()),
            GrainRuntime.For(cluster.NewFactory(Node)),
            cluster,
            this,
            this,
            Node);
    }

    public Node Node { get; }

    public LockGrainServices Services { get; }

    public string Name => "silo";

    public string ClusterId => "cluster";

    public string DnsHostName => "localhost";

    public SiloAddress SiloAddress { get; }

    public SiloAddress GatewayAddress => SiloAddress;

    public bool HasActivation => _activation is { IsLeaving: false };

    /// <summary>Whether it is shutting down gracefully, or has done so.</summary>
    public bool IsStopping { get; private set; }

    public object? GetService(Type serviceType) => serviceType == typeof(ILoggerFactory) ? _run.Log : null;

    /// <summary>Nothing that the runtime starts may fail.</summary>
    public void Watch(Task work) => _run.Watch(work);

    /// <summary>Runs a call here; one that finds its activation leaving goes to the next one, wherever that
    /// is.</summary>
    public async Task<object?> CallAsync(Reference.Call call)
    {
        if (_activation is { IsLeaving: true } leaving)
        {
            await leaving.Deactivated;
            return await _cluster.Home.CallAsync(call);
        }

        return IsStopping
            ? await _cluster.Home.CallAsync(call)
            : await (_activation ??= new Activation(this, null)).CallAsync(call);
    }

    /// <summary>Renews a lease as the grain of renewals does, past the messages of the lock's grain if it lives
    /// here.</summary>
    public async Task<object?> RenewAmongManyAsync(Guid lease, TimeSpan ttl)
    {
        var renewals = new LockRenewalGrain(null!, Services);
        return (await renewals.RenewManyAsync([new() { Key = Some.Key.Value, LeaseId = lease, Ttl = ttl }])).Single();
    }

    /// <summary>The runtime ends the activation, if there is one.</summary>
    public void Deactivate(DeactivationReasonCode code) =>
        Node.Run(() => _activation?.Deactivate(new DeactivationReason(code, "")));

    /// <summary>Shuts down gracefully. Calls that still arrive are forwarded.</summary>
    public void Stop() => Node.Run(() =>
    {
        IsStopping = true;
        if (_activation is null)
        {
            _cluster.Replace(this);
        }

        Deactivate(DeactivationReasonCode.ShuttingDown);
    });

    /// <summary>An activation has ended.</summary>
    public void Leave(Activation activation, SiloAddress? target, Luggage luggage)
    {
        Assert.Same(activation, _activation);
        _activation = null;
        if (target is not null)
        {
            _cluster.Move(this, target, luggage);
        }

        if (IsStopping)
        {
            _cluster.Replace(this);
        }
    }

    /// <summary>An activation moves here.</summary>
    public void Take(Luggage luggage) =>
        Node.Run(() => _activation ??= IsStopping ? null : new Activation(this, luggage));
}
