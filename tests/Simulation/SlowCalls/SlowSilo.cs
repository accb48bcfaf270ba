using System.Collections.Immutable;
using System.Net;
using LockActors.Contracts;
using LockActors.Grains;
using LockActors.Simulation.Unrouted;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace LockActors.Simulation.SlowCalls;

/// <summary>One of the two silos of a healthy cluster, which serves every call after the same delay.</summary>
internal sealed class SlowSilo : IActivationHost, ILocalSiloDetails, IServiceProvider, IClusterMembershipService
{
    private static readonly TimeSpan Network = TimeSpan.FromMilliseconds(1);

    private readonly Simulator _simulator;
    private readonly List<Task> _work = [];
    private Activation? _activation;

    public SlowSilo(Simulator simulator)
    {
        _simulator = simulator;
        Node = new(simulator, simulator.NewClock(0, TimeSpan.Zero), Name);
        var grain = Reference.To<ILockGrain>(static _ => throw new NotSupportedException());
        Services = new LockGrainServices(
            Options.Create(new LockGrainOptions { Store = new DistantStore(Node) }),
            Options.Create(new ClusterOptions()),
            GrainRuntime.For(GrainFactory.For(grain, static observer => observer)),
            this,
            this,
            this,
            Node);
    }

    public Node Node { get; }

    public LockGrainServices Services { get; }

    /// <summary>When the grain got the latest call of each client.</summary>
    public Dictionary<Node, TimeSpan> LastServedAt { get; } = [];

    /// <summary>The failures of the runtime's work.</summary>
    public IEnumerable<Exception> Errors => _work.Select(static work => work.Exception).OfType<Exception>();

    public string Name => "silo";

    public string ClusterId => "cluster";

    public string DnsHostName => "localhost";

    public SiloAddress SiloAddress { get; } = AddressOf(1);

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

    /// <summary>Connects a client whose calls take one time to arrive, and another to be answered.</summary>
    public IGrainFactory Connect(Node client, TimeSpan callDelay, TimeSpan answerDelay)
    {
        var grain = Reference.To<ILockGrain>(call =>
        {
            var sent = new SentCall(0, client, call, _simulator.Now);
            var answer = new TaskCompletionSource<object?>(TaskCreationOptions.RunContinuationsAsynchronously);
            _simulator.After(Network + callDelay, () => Watch(ServeAsync(sent, answer, answerDelay)));
            return call.IsOneWay ? Task.FromResult<object?>(null) : answer.Task;
        });
        return GrainFactory.For(grain, observer => Reference.To<ILockObserver>(call =>
        {
            _simulator.After(Network, () => client.Run(() => Watch(call.OnAsync(observer))));
            return Task.FromResult<object?>(null);
        }));
    }

    private static SiloAddress AddressOf(int number) => SiloAddress.New(IPAddress.Loopback, number, number);

    private async Task ServeAsync(SentCall call, TaskCompletionSource<object?> answer, TimeSpan answerDelay)
    {
        call.RestoreContext();
        LastServedAt[call.From] = _simulator.Now;
        while (_activation is { IsLeaving: true } leaving)
        {
            await leaving.Deactivated;
        }

        var result = await (_activation ??= new(this, null)).CallAsync(call.Call);
        _simulator.After(Network + answerDelay, () => call.From.Run(() => answer.SetResult(result)));
    }
}
