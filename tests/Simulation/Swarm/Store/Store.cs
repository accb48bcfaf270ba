using LockActors.Actors;
using LockActors.Engine;

namespace LockActors.Simulation.Swarm;

/// <summary>The lease store of all processes.</summary>
internal abstract class Store
{
    /// <summary>The network side of each of its servers.</summary>
    public abstract List<ServerAccess> Servers { get; }

    /// <summary>When the lease of readers was replaced with that of their only reader.</summary>
    public List<TimeSpan> Upgrades { get; } = [];

    /// <summary>The lease that keeps other clients out, with the time for which it does.</summary>
    public abstract RestoredLease? Lease { get; }

    /// <summary>The leases of all lock services with their journals, as a new activation would load them.</summary>
    public abstract RestoredLease[] Leases { get; }

    /// <summary>Whether it has lost data, and no process may write a new lease yet.</summary>
    public abstract bool IsInGracePeriod { get; }

    public static Store Of(World world) => world.Settings.Store switch
    {
        StoreKind.Redis => new ScriptedStore(world, masters: 1),
        StoreKind.Redlock => new ScriptedStore(world, masters: 3),
        StoreKind.GrainStorage => new RowStore(world),
        StoreKind.LeaseFile => new FileStore(world),
        _ => new ModelStore(world),
    };

    public abstract ILeaseStore Connect(Node process);

    /// <summary>Takes the first server down, and starts it again after some time.</summary>
    /// <param name="keepsOlderData">Whether it comes back without its last writes of the lock, as a replica or a
    /// snapshot has it. Otherwise it is empty.</param>
    public abstract void Restart(TimeSpan downtime, bool keepsOlderData);

    /// <summary>Takes the key as a third-party client does.</summary>
    /// <returns>False if it is held.</returns>
    public abstract bool TakeFromOutside(TimeSpan ttl);

    /// <summary>Frees what the store has outside the process, after the run.</summary>
    public virtual void Close()
    {
    }

    protected static bool IsUpgrade(RestoredLease? before, RestoredLease? after) =>
        before is { Lease.IsOfGroup: true } && after?.Lease.IsIn(before.Lease) == true;
}
