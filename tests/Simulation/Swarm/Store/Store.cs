using LockActors.Actors;
using LockActors.Engine;
using LockActors.Simulation.Stores;
using LockActors.TestKit;

namespace LockActors.Simulation.Swarm;

/// <summary>The lease store of all processes.</summary>
internal sealed class Store
{
    private readonly World _world;
    private readonly List<StoreConnection> _connections = [];

    public Store(World world)
    {
        _world = world;
        Redis = new(world.Simulator, world.Trail, world.Formatter)
        {
            CountsPermits = world.Settings.Has(Switch.SingleRedis) && !world.Settings.Has(Switch.OwnStore),
        };

        // The random bits of a lease id can look like the address of a cached lease.
        Redis.Wanted += (address, key) => _connections.ElementAtOrDefault(address)?.Recall(key);
        Redis.Written += OnWritten;
    }

    /// <summary>It holds the data of an application's own store too.</summary>
    public ModelRedis Redis { get; }

    public TimeSpan StallsUntil { get; set; }

    /// <summary>Until when each process cannot reach the store.</summary>
    public Dictionary<Node, TimeSpan> CutUntil { get; } = [];

    /// <summary>When the lease of readers was replaced with that of their only reader.</summary>
    public List<TimeSpan> Upgrades { get; } = [];

    public RestoredLease? Lease => Redis[Some.Key].Load(Redis.Now).Lease;

    public ILeaseStore Connect(Node process)
    {
        _connections.Add(new(_world, process, (ushort)_connections.Count));
        return _connections[^1];
    }

    private void OnWritten(StoreEffect effect)
    {
        if (effect is { Verb: StoreVerb.Replace, Old.IsOfGroup: true } && effect.Lease.IsIn(effect.Old))
        {
            Upgrades.Add(Redis.Now);
        }
    }
}
