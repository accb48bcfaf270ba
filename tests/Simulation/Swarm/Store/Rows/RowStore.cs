using LockActors.Actors;
using LockActors.Engine;
using LockActors.Grains;

namespace LockActors.Simulation.Swarm;

/// <summary>The product's own store for a grain storage, on a simulated database that loses no data.</summary>
internal sealed class RowStore : Store
{
    private readonly World _world;
    private readonly RowTable _table;

    public RowStore(World world)
    {
        _world = world;
        _table = new(world);
        Servers = [new(world.Simulator)];
        _table.Written += (before, after) => Upgrades.AddRange(IsUpgrade(before, after) ? [world.Simulator.Now] : []);
    }

    public override List<ServerAccess> Servers { get; }

    /// <summary>No silo can have seen a row before it was written, so none replaces its lease earlier than this shows.
    /// </summary>
    public override RestoredLease? Lease => _table.LeaseAt(_world.Simulator.Now);

    public override RestoredLease[] Leases => Lease is { } lease ? [lease] : [];

    public override bool IsInGracePeriod => false;

    public override ILeaseStore Connect(Node process) => new GrainStorageLeaseStore(
        new RowConnection(_table, new(_world, process, Servers[0])),
        "rows",
        new(),
        process,
        _world.Log,
        hasOneRowSilos: static () => false);

    public override void Restart(TimeSpan downtime, bool keepsOlderData) => throw new NotSupportedException();

    public override bool TakeFromOutside(TimeSpan ttl) => false;
}
