using LockActors.Contracts;

namespace LockActors.Simulation.Standby;

/// <summary>A time in which the lock's silo is a member of the cluster, but silent to all clients or to some. They turn
/// to a standby, and later return to the grain, which still has its old state.</summary>
/// <remarks>It models the router, whose surveys need real silos. It undoes nothing that a late call does, because
/// safety must not depend on that.</remarks>
internal sealed class Silence
{
    private readonly SimulationRun _run;
    private readonly Silo _standby;
    private readonly TimeSpan _from;
    private readonly TimeSpan _until;
    private readonly bool _isHung;

    /// <summary>When each client uses the standby; an empty interval if it reaches the grain.</summary>
    private readonly Dictionary<Node, (TimeSpan From, TimeSpan Until)> _switches = [];

    public Silence(SimulationRun run, Cluster cluster, Silo standby, TimeSpan duration)
    {
        _run = run;
        _standby = standby;
        (_from, _until) = (Simulator.Now, Simulator.Now + duration);
        _isHung = Simulator.Chance(0.5);
        if (_isHung)
        {
            cluster.Pause(duration);
        }

        run.Trail?.Add($"{cluster.Home.Node} is silent to {(_isHung ? "all" : "some")}; {standby.Node} stands by");
        cluster.Home.Node.After(duration, cluster.Home.Services.Table.OnSilenceEnded);
        standby.Node.After(duration + Simulator.Between(0, 1), () => run.Watch(StandbyGrain.ReturnKeyAsync(standby)));
    }

    public bool IsOver => Simulator.Now > _until;

    private Simulator Simulator => _run.Simulator;

    /// <summary>Sends a call to the grain or the standby. Before the switch both get it, and the standby answers.
    /// </summary>
    public async Task<object?> CallAsync(
        Node client, Reference.Call call, Func<Task<object?>> toGrain, Func<Silo, Task<object?>> toStandby)
    {
        var (from, until) = SwitchOf(client);
        if (Simulator.Now >= until || from >= until)
        {
            return await toGrain();
        }

        if (Simulator.Now < from)
        {
            var first = toGrain();
            await Task.Delay(from - Simulator.Now, client);
            if (!MayRunTwice(call))
            {
                return await first;
            }
        }

        return await toStandby(_standby);
    }

    /// <summary>Whether the product may repeat a call.</summary>
    public static bool MayRunTwice(Reference.Call call) => (call.Method.Name, call.Arguments)
        is not ((nameof(ILockGrain.ReleaseAsync), [_, null]) or (nameof(ILockGrain.RevokeAsync), [null, ..]));

    private (TimeSpan From, TimeSpan Until) SwitchOf(Node client)
    {
        if (!_switches.TryGetValue(client, out var interval))
        {
            _switches[client] = interval = _isHung || Simulator.Chance(0.5)
                ? (_from + Simulator.Between(1, 1.5), _until + Simulator.Between(0, 1))
                : default;
        }

        return interval;
    }
}
