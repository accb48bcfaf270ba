using System.Collections.Immutable;
using System.Net;
using LockActors.Contracts;
using LockActors.Grains;
using LockActors.TestKit;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace LockActors.Simulation.SlowCalls;

/// <summary>One of the two silos of a <see cref="SlowCluster"/>.</summary>
internal sealed class SlowSilo : IActivationHost, ILocalSiloDetails, IServiceProvider, IClusterMembershipService
{
    private readonly bool _isStandby;
    private readonly List<Task> _work = [];
    private Activation? _activation;

    public SlowSilo(Simulator simulator, SharedLeaseStore store, bool placesUnseen, bool isStandby)
    {
        _isStandby = isStandby;
        SiloAddress = AddressOf(isStandby ? 2 : 1);
        Node = new(simulator, simulator.NewClock(0, TimeSpan.Zero), Name);
        var grain = Reference.To<ILockGrain>(static _ => throw new NotSupportedException());
        var distant = new DistantStore(Node, store) { PlacesUnseen = placesUnseen };
        Services = new LockGrainServices(
            Options.Create(new LockGrainOptions { Store = distant }),
            Options.Create(new ClusterOptions()),
            GrainRuntime.For(GrainFactory.For(grain, static observer => observer)),
            this,
            this,
            this,
            Node);
    }

    public Node Node { get; }

    public LockGrainServices Services { get; }

    /// <summary>The failures of the runtime's work.</summary>
    public IEnumerable<Exception> Errors => _work.Select(static work => work.Exception).OfType<Exception>();

    public string Name => "silo";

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

    public object? GetService(Type serviceType) => null;

    public void Watch(Task work) => _work.Add(work);

    public void Leave(Activation activation, SiloAddress? target, Luggage luggage) => _activation = null;

    public async Task<object?> CallAsync(Reference.Call call)
    {
        if (_isStandby)
        {
            return await call.OnAsync(new StandbyGrain(this));
        }

        while (_activation is { IsLeaving: true } leaving)
        {
            await leaving.Deactivated;
        }

        return await (_activation ??= new(this, null)).CallAsync(call);
    }

    private static SiloAddress AddressOf(int number) => SiloAddress.New(IPAddress.Loopback, number, number);
}
