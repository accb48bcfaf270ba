using System.Collections.Immutable;
using System.Net;
using LockActors.Contracts;
using LockActors.Grains;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace LockActors.Simulation.Unrouted;

/// <summary>The silo of the grain or of the standby. The membership of the two never changes.</summary>
internal sealed class UnroutedSilo : IActivationHost, ILocalSiloDetails, IServiceProvider, IClusterMembershipService
{
    private readonly UnroutedSimulation _run;
    private Activation? _activation;

    public UnroutedSilo(UnroutedSimulation run, string name, int number)
    {
        _run = run;
        Name = name;
        SiloAddress = AddressOf(number);
        Node = run.NewNode(name);
        StoreConnection = new(run, Node);
        var grain = Reference.To<ILockGrain>(static _ => throw new NotSupportedException());
        Services = new LockGrainServices(
            Options.Create(new LockGrainOptions { Limits = run.Limits, Store = StoreConnection }),
            Options.Create(new ClusterOptions()),
            GrainRuntime.For(GrainFactory.For(grain, static observer => observer)),
            this,
            this,
            this,
            Node)
        {
            IsResuming = () => Node.IsResuming,
        };
    }

    public Node Node { get; }

    public UnroutedStoreConnection StoreConnection { get; }

    public LockGrainServices Services { get; }

    /// <summary>Until when its actor was returning the key, and could answer calls as unavailable.</summary>
    public TimeSpan StoppedUntil { get; set; }

    public string Name { get; }

    public string ClusterId => "cluster";

    public string DnsHostName => "localhost";

    public SiloAddress SiloAddress { get; }

    public SiloAddress GatewayAddress => SiloAddress;

    public ClusterMembershipSnapshot CurrentSnapshot { get; } = new(
        Enumerable.Range(1, 2).Select(AddressOf).ToImmutableDictionary(
            static address => address, static address => new ClusterMember(address, SiloStatus.Active, "silo")),
        new MembershipVersion(1));

    public IAsyncEnumerable<ClusterMembershipSnapshot> MembershipUpdates => throw new NotSupportedException();

    public ValueTask Refresh(MembershipVersion minimumVersion, CancellationToken cancellationToken) => default;

    public Task<bool> TryKill(SiloAddress siloAddress) => throw new NotSupportedException();

    public object? GetService(Type serviceType) => serviceType == typeof(ILoggerFactory) ? _run.Log : null;

    public void Watch(Task work) => _run.Watch(work);

    public async Task<object?> ServeAsync(Reference.Call call)
    {
        if (this == _run.Standby)
        {
            return await new GuardedStandby(this, _run.Guard).ServeAsync(call);
        }

        while (_activation is { IsLeaving: true } leaving)
        {
            await leaving.Deactivated;
        }

        return await (_activation ??= new(this, null)).CallAsync(call);
    }

    /// <summary>A grain that wants to migrate is activated here again, so that the two silos keep their roles.
    /// </summary>
    public void Leave(Activation activation, SiloAddress? target, Luggage luggage) =>
        _activation = target is null ? null : new(this, luggage);

    public override string ToString() => Name;

    private static SiloAddress AddressOf(int number) => SiloAddress.New(IPAddress.Loopback, number, number);
}
