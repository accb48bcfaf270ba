using LockActors.Actors;
using LockActors.Client;
using LockActors.Client.Http;
using LockActors.Contracts;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace LockActors.Simulation.Swarm;

/// <summary>The callers of a run. Each kind has up to two, which start when a flow first needs them, and are replaced
/// when their process has ended.</summary>
internal sealed class Callers(World world) : IDisposable
{
    private readonly Dictionary<(CallerKind, int), Caller> _callers = [];
    private readonly Dictionary<SiloProcess, LockServer> _servers = [];
    private readonly HashSet<OrleansProcess> _withoutRouter = [];
    private readonly List<IDisposable> _services = [];
    private int _lastNumber;

    public IEnumerable<Caller> Running => _callers.Values.Where(static caller => caller.IsRunning);

    public IEnumerable<Node> Direct =>
        Running.Where(static caller => caller.Kind == CallerKind.Direct).Select(static caller => caller.Node);

    /// <returns>Null if the caller would be a grain, but no silo is running.</returns>
    public Caller? Choose(Random random)
    {
        // Each kind has a fixed rank, so the choice stays if another kind is turned off.
        var kind = Enum.GetValues<CallerKind>().Select(each => (Kind: each, Rank: random.Next())).ToList()
            .Where(each => IsOn(each.Kind)).MaxBy(static each => each.Rank).Kind;
        var slot = (kind, random.Next(2));
        var silo = random.OneOf(world.Cluster.Running);
        if (_callers.GetValueOrDefault(slot) is not { IsRunning: true } caller)
        {
            return Start(kind, silo) is { } started ? _callers[slot] = started : null;
        }

        return caller;
    }

    /// <summary>Chooses a caller that can use the scopes and saved locks of another one, or else that one. The HTTP API
    /// binds their ids to its callers.</summary>
    public Caller ChooseBeside(Caller caller, Random random) =>
        Choose(random) is { } other && other.Service == caller.Service
        && other.Kind == CallerKind.Http == (caller.Kind == CallerKind.Http)
            ? other
            : caller;

    /// <summary>Whether a message is the call of a lock that has passed a caller's router. A silo confirms and
    /// describes leases for its standbys too, so those calls of its HTTP API are left out.</summary>
    public bool UsesRouter(Message message) => message.LockCall is { } call && !_withoutRouter.Contains(message.Sender)
        && (message.Sender is ClientProcess || message.Source.Type == Catalog.CallingGrainType
            || (message.Source == message.Sender.ClientId
                && call.GetMethodName() is not (nameof(ILockGrain.ConfirmAsync) or nameof(ILockGrain.DescribeAsync))));

    public LockServer ServerOn(SiloProcess silo) =>
        _servers.TryGetValue(silo, out var server) ? server : _servers[silo] = new(silo);

    public void Dispose() => _services.ForEach(static service => service.Dispose());

    private bool IsOn(CallerKind kind) => kind switch
    {
        CallerKind.Grain => world.Settings.Has(Switch.GrainCallers),
        CallerKind.Http => world.Settings.Has(Switch.HttpCallers),
        CallerKind.Protocol => world.Settings.Has(Switch.ProtocolCallers),
        CallerKind.Direct => world.Settings.Has(Switch.DirectCallers) && world.Settings.Store != StoreKind.GrainStorage,
        _ => true,
    };

    private Caller? Start(CallerKind kind, SiloProcess? silo)
    {
        var name = $"{kind}{++_lastNumber}";
        switch (kind)
        {
            case CallerKind.OrleansClient:
                return CallerIn(world.Cluster.AddClient(name), kind, name, grain: null);
            case CallerKind.Grain:
                return silo is null ? null : CallerIn(silo, kind, name, silo.Catalog.AddCallingGrain(name));
            case CallerKind.Protocol:
                var process = world.Cluster.AddClient(name);
                _withoutRouter.Add(process);
                var grains = process.Services.GetRequiredService<IGrainFactory>();
                return new ProtocolCaller(process, grains.GetGrain<ILockGrain>(Caller.Key.Value));
            case CallerKind.Http:
                return StartHttpCaller(world.NewNode(name));
            default:
                var node = world.NewNode(name);
                var options = new LocalLockOptions { Store = world.Store.Connect(node), Audit = world.Log };
                return CallerOf(new LocalLockService(options, node), kind, node, server: null);
        }
    }

    private ClientCaller CallerIn(OrleansProcess process, CallerKind kind, string name, GrainActivation? grain) =>
        new(world, kind, process.Node, name)
        {
            LockService = process.Services.GetRequiredService<ILockService>(),
            Client = process.Services.GetRequiredService<ILockClient>(),
            Grain = grain,
        };

    private ClientCaller StartHttpCaller(Node node)
    {
        var connection = new HttpConnection(world, node);
        var service = new HttpLockService(
            new("http://locks.test"),
            new() { CreateHandler = () => connection },
            node,
            new Logger<HttpLockService>(world.Log));
        return CallerOf(service, CallerKind.Http, node, connection);
    }

    private ClientCaller CallerOf<TService>(TService service, CallerKind kind, Node node, HttpConnection? server)
        where TService : ILockService, IDisposable
    {
        _services.Add(service);
        return new(world, kind, node, $"{node}")
        {
            LockService = service,
            Client = world.NewClient(service, node),
            Servers = server?.Servers ?? [],
        };
    }
}
