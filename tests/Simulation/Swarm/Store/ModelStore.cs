using LockActors.Actors;
using LockActors.Engine;
using LockActors.Simulation.Stores;
using LockActors.TestKit;

namespace LockActors.Simulation.Swarm;

/// <summary>A C# model of one Redis, or of an application's own store.</summary>
internal sealed class ModelStore : Store
{
    private readonly World _world;
    private readonly List<ModelConnection> _connections = [];

    public ModelStore(World world)
    {
        _world = world;
        Servers = [new(world.Simulator)];
        Redis = new(world.Simulator, world.Trail, world.Formatter)
        {
            CountsPermits = world.Settings.Has(Switch.SingleRedis) && world.Settings.Store != StoreKind.Own,
            ReplicationLag = world.Settings.ReplicationLag,
        };

        // The random bits of a lease id can look like the address of a cached lease.
        Redis.Wanted += (address, key) => _connections.ElementAtOrDefault(address)?.Recall(key);
        Redis.Written += OnWritten;
    }

    /// <summary>It holds the data of an application's own store too.</summary>
    public ModelRedis Redis { get; }

    public override List<ServerAccess> Servers { get; }

    public override RestoredLease? Lease => Redis[Some.Key].Load(Redis.Now).Lease;

    public override RestoredLease[] Leases => Redis.Read(Some.Key).Leases;

    public override bool IsInGracePeriod => Redis.IsInGracePeriod;

    public override ILeaseStore Connect(Node process)
    {
        _connections.Add(new(_world, Redis, new(_world, process, Servers[0]), (ushort)_connections.Count));
        return _connections[^1];
    }

    public override void Restart(TimeSpan downtime, bool keepsOlderData)
    {
        Servers[0].IsDown = true;
        _world.Simulator.After(downtime, () =>
        {
            Servers[0].IsDown = false;
            Action restart = keepsOlderData ? Redis.FailOver : Redis.RestartEmpty;
            restart();
        });
    }

    public override bool TakeFromOutside(TimeSpan ttl) => Redis[Some.Key].TakeFromOutside(ttl, Redis.Now);

    private void OnWritten(StoreEffect effect)
    {
        if (effect is { Verb: StoreVerb.Replace, Old.IsOfGroup: true } && effect.Lease.IsIn(effect.Old))
        {
            Upgrades.Add(Redis.Now);
        }
    }
}
