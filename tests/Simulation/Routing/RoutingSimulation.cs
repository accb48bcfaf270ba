using LockActors.Client.Orleans;

namespace LockActors.Simulation.Routing;

/// <summary>Runs the real router, its surveys and the silos' health checks on a <see cref="ModelCluster"/> of 3 or 20
/// silos, some without lock grains. Each fault leaves a way to the store, so every call must succeed in time. When the
/// fault is over, calls must return to their grains.</summary>
internal sealed class RoutingSimulation
{
    public const int FirstSeed = 300_000_001;

    private const int Burst = 1000;

    private static readonly TimeSpan Load = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(200);

    private readonly Simulator _simulator;
    private readonly RoutingFault _fault;
    private readonly ModelCluster.Caller _caller;
    private readonly ModelSilo[] _victims;
    private readonly ModelRoutes _routes;
    private readonly LockRouter _router;
    private readonly List<(string Key, TimeSpan SentAt)> _open = [];
    private string? _finding;

    public RoutingSimulation(int seed)
    {
        _simulator = new(seed);
        SharedRandom.Seed(_simulator.Random);
        _fault = _simulator.Random.GetItems(Enum.GetValues<RoutingFault>(), 1)[0];
        var isLarge = _fault == RoutingFault.HangTwo || _simulator.Chance(0.5);
        Cluster = new(_simulator, isLarge ? 20 : 3, webs: _simulator.Chance(0.5) ? 0 : isLarge ? 6 : 1);
        var silos = (_fault is RoutingFault.CutStore or RoutingFault.PauseInBurst ? Cluster.Hosts : Cluster.Silos)
            .ToArray();
        _simulator.Random.Shuffle(silos);
        _victims = silos[..2];
        var own = _simulator.Chance(0.6) || (isLarge && _victims.Contains(silos[^1])) ? null : silos[^1];
        _caller = new(own?.Node ?? Cluster.NewNode("client"), own);
        _routes = new(Cluster, _caller);
        _router = new(_routes, _caller.Node, new(_caller.Node, static () => default), log: null);
    }

    public ModelCluster Cluster { get; }

    public int Calls { get; private set; }

    /// <summary>A silo that has been slow gets more time, a failing store call takes a second, and a second hang may
    /// hit a call that the first has delayed.</summary>
    private TimeSpan Limit => TimeSpan.FromSeconds(_fault switch
    {
        RoutingFault.HangAfterPauses or RoutingFault.CutStore or RoutingFault.HangTwo => 4.5,
        RoutingFault.PauseInBurst => 3.5,
        _ => 2,
    });

    /// <returns>What went wrong first, or null.</returns>
    public async Task<string?> RunAsync()
    {
        var faultAt = _simulator.Between(1, 2);
        _simulator.After(faultAt, Inject);
        var end = faultAt + Load + (_fault == RoutingFault.HangAfterPauses ? 4 * Pause : default);
        var interval = _simulator.Chance(0.3) ? 1 : 0.1;
        for (var at = TimeSpan.Zero; at < end; at += _simulator.Between(0, interval))
        {
            _simulator.After(at, () => _ = CallAsync($"key {_simulator.Random.Next(1000)}"));
        }

        await RunForAsync(end + Limit);
        Require(_open is [], $"{_open.Count} calls have no answer");
        Require(_fault is not RoutingFault.None || Cluster.RoutingCalls == 0, "a healthy cluster was surveyed");
        Require(_fault is not RoutingFault.SlowStore || Cluster.RelayedCalls == 0, "a slow store caused a detour");
        Mend();
        await RunForAsync(Load);
        Require(_router.Detour is null, "the detour has outlasted the fault");
        return _finding;
    }

    public override string ToString() =>
        $"{_fault} of {_victims[0].Node}, {Cluster.Hosts.Length} hosts of {Cluster.Silos.Length}, from {_caller.Node}";

    private Task RunForAsync(TimeSpan span)
    {
        var until = _simulator.Now + span;
        _simulator.After(span, static () => { });
        return QuietPool.RunAsync(() => _simulator.RunNext(until));
    }

    private void Require(bool holds, string finding) => _finding ??= holds ? null : finding;

    private void Inject()
    {
        var victim = _victims[0];
        var hang = Load + Limit;
        victim.DropsRequests = _fault == RoutingFault.CutRequests;
        victim.DropsReplies = _fault == RoutingFault.CutReplies;
        victim.IsCutFromStore = _fault == RoutingFault.CutStore;
        victim.Sheds = _fault == RoutingFault.Shedding;
        switch (_fault)
        {
            case RoutingFault.SlowStore:
                Cluster.StoreLatency = _simulator.Between(0.45, 0.9);
                break;
            case RoutingFault.Hang:
                victim.Node.Freeze(hang);
                break;
            case RoutingFault.PauseInBurst:
                PauseInBurst(victim);
                break;
            case RoutingFault.BriefPause:
                victim.Node.Freeze(_simulator.Between(1, 1.6));
                break;
            case RoutingFault.HangTwo:
                victim.Node.Freeze(hang);
                _simulator.After(_simulator.Between(0, 4), () => _victims[1].Node.Freeze(hang));
                break;
            case RoutingFault.HangAfterPauses:
                victim.Node.Freeze(Pause);
                _simulator.After(2 * Pause, () => victim.Node.Freeze(Pause));
                _simulator.After(4 * Pause, () => victim.Node.Freeze(hang));
                break;
        }
    }

    /// <summary>The store is too slow for standbys to serve the burst during the pause. Once the victim answers the
    /// rest, a detour would only add to its backlog.</summary>
    private void PauseInBurst(ModelSilo victim)
    {
        Cluster.StoreLatency = TimeSpan.FromMilliseconds(200);
        victim.Node.Freeze(Pause - _simulator.Between(0, 0.5));
        var keys = Enumerable.Range(0, int.MaxValue).Select(static number => $"burst {number}");
        foreach (var key in keys.Where(key => Cluster.HostOf(key) == victim).Take(Burst))
        {
            _ = CallTwiceAsync(key);
        }

        async Task CallTwiceAsync(string key)
        {
            await CallAsync(key);
            var wasRelayed = Cluster.RelayedKeys.Contains(key);
            await CallAsync(key);
            Require(wasRelayed || !Cluster.RelayedKeys.Contains(key), "a grain that had just answered was avoided");
        }
    }

    private void Mend()
    {
        var victim = _victims[0];
        victim.DropsRequests = victim.DropsReplies = victim.IsCutFromStore = victim.Sheds = false;
    }

    /// <summary>Retries a call that has failed, as a lock client does.</summary>
    private async Task CallAsync(string key)
    {
        var call = (key, SentAt: _simulator.Now);
        var renewal = LockCall.Of(static (grain, _) => grain.RenewAsync(default, default), 0);
        Calls++;
        _open.Add(call);
        while (!await TryAsync())
        {
            await Task.Delay(RetryInterval, _caller.Node);
        }

        _open.Remove(call);
        var took = _simulator.Now - call.SentAt;
        Require(took <= Limit, $"the call at {call.SentAt.TotalSeconds:0.00} s took {took.TotalSeconds:0.00} s");

        async Task<bool> TryAsync()
        {
            try
            {
                var isOnDetour = _router.Detour is not null;
                var hasCalledGrain = false;
                var answer = _router.CallAsync(_routes.GrainOf(key, () => hasCalledGrain = true), key, renewal);

                // The waiters of a lock must all take the same way, or they lose their order.
                Require(_fault is RoutingFault.PauseInBurst || !(isOnDetour && hasCalledGrain), "a detour was skipped");
                return await answer is { Outcome: RenewOutcome.Renewed };
            }
            catch (GatewayTooBusyException)
            {
                return false;
            }
        }
    }
}
