using LockActors.Contracts;

namespace LockActors.Simulation.Routing;

/// <summary>A model of the ways that Orleans gives a message. A client's call passes the gateway of its grain id. A
/// silo looks that id up in the part of the directory that owns it, unless it has lock grains and the id is that of a
/// standby service. The reply leaves through the gateway of the silo that answers.</summary>
internal sealed class ModelCluster
{
    private readonly Simulator _simulator;

    /// <param name="webs">How many of the silos have no lock grains.</param>
    public ModelCluster(Simulator simulator, int silos, int webs)
    {
        _simulator = simulator;
        Silos = [.. Enumerable.Range(0, silos).Select(n => new ModelSilo(this, NewNode($"silo {n}"), n, n >= webs))];
        Hosts = Array.FindAll(Silos, static silo => silo.IsHost);
    }

    public ModelSilo[] Silos { get; }

    public ModelSilo[] Hosts { get; }

    public TimeSpan StoreLatency { get; set; } = TimeSpan.FromMilliseconds(2);

    /// <summary>The calls of locks that have taken a detour.</summary>
    public int RelayedCalls { get; set; }

    /// <summary>The keys of those calls.</summary>
    public HashSet<string> RelayedKeys { get; } = [];

    /// <summary>The pings and surveys of the caller.</summary>
    public int RoutingCalls { get; set; }

    public static int Hash(string text) => (int)(StableHash.ComputeHash(text) >> 1);

    public Node NewNode(string name) => new(_simulator, _simulator.NewClock(drift: 0, TimeSpan.Zero), name);

    public ModelSilo Find(SiloAddress address) => Silos.First(silo => silo.Self.Equals(address));

    public ModelSilo GatewayOf(string id) => Silos[Hash($"gateway {id}") % Silos.Length];

    /// <summary>The silo of a lock's grain.</summary>
    public ModelSilo HostOf(string key) => Hosts[Hash($"host {key}") % Hosts.Length];

    /// <summary>Completes in a process, once that runs.</summary>
    public Task HopAsync(Node to, bool isDropped = false)
    {
        var arrived = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        if (!isDropped)
        {
            _simulator.After(_simulator.Between(0.0001, 0.003), () => to.Run(arrived.SetResult));
        }

        return arrived.Task;
    }

    /// <summary>Sends a call from a client, or from a silo.</summary>
    /// <param name="place">Gets the silo that routes the call, and returns the one that runs it.</param>
    /// <param name="isOfLock">Whether the id is that of a lock grain.</param>
    public async Task<T> SendAsync<T>(
        Caller from, string id, bool isOfLock, Func<ModelSilo, ModelSilo> place, Func<ModelSilo, Task<T>> run)
    {
        var first = from.Silo ?? GatewayOf(id);
        await HopAsync(first.Node, isDropped: from.Silo is null && first.DropsRequests);
        if (from.Silo is null && first.Sheds)
        {
            throw new GatewayTooBusyException();
        }

        if (isOfLock || !first.IsHost)
        {
            await first.PingAsync(Silos[Hash($"directory {id}") % Silos.Length].Self);
        }

        var target = place(first);
        await HopAsync(target.Node);
        var result = await run(target);
        await HopAsync(from.Node, isDropped: from.Silo is null && target.DropsReplies);
        return result;
    }

    public Task<RenewResult> RenewAtGrainAsync(Caller from, string key) =>
        SendAsync(from, key, isOfLock: true, _ => HostOf(key), static silo => silo.RenewAsync());

    /// <param name="Silo">Null for a client.</param>
    public sealed record Caller(Node Node, ModelSilo? Silo);
}
