using LockActors.Contracts;
using LockActors.TestKit;

namespace LockActors.Simulation.Swarm;

/// <summary>Knows the silo of the lock's grain. Each grain id belongs to the part of one silo, which must answer its
/// lookups.</summary>
internal sealed class GrainDirectory(World world)
{
    public static readonly GrainId Lock = GrainId.Create(LockGrainTypes.LockType, Some.Key.Value);

    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    private readonly Dictionary<GrainId, SiloProcess?> _owners = [];
    private GrainActivation? _registered;

    /// <summary>The silo of the lock's grain. One that is shutting down does not count.</summary>
    public SiloProcess? Host => _registered?.Silo is { Status: SiloStatus.Active } silo ? silo : null;

    /// <returns>Null if the grain has no activation, or is of a type that registers none.</returns>
    public Task<SiloProcess?> LookUpAsync(SiloProcess from, GrainId id) =>
        AskOwnerAsync(from, id, () => id == Lock ? Host : null);

    /// <summary>Registers an activation. As in Orleans, it replaces only the one that has migrated to it, or an earlier
    /// one of its own silo.</summary>
    /// <param name="previous">The activation from which the grain has migrated, if any.</param>
    /// <returns>False if it is a duplicate.</returns>
    public async Task<bool> TryRegisterAsync(GrainActivation activation, GrainActivation? previous)
    {
        var host = await AskOwnerAsync(activation.Silo, Lock, () =>
        {
            var replaces = Host is null || Host == activation.Silo || _registered == previous;
            _registered = replaces ? activation : _registered;
            return _registered!.Silo;
        });
        return host == activation.Silo;
    }

    public void Unregister(SiloProcess silo) => _registered = _registered?.Silo == silo ? null : _registered;

    /// <summary>The entry is lost with its owner, so Orleans deactivates the grain.</summary>
    public void OnDead(SiloProcess silo)
    {
        if (silo == _owners.GetValueOrDefault(Lock) && Host is { } host)
        {
            _registered = null;
            host.Node.After(
                world.Simulator.Between(0.001, 0.05),
                () => host.Catalog.DeactivateLock(DeactivationReasonCode.DirectoryFailure));
        }
    }

    private async Task<SiloProcess?> AskOwnerAsync(SiloProcess from, GrainId id, Func<SiloProcess?> answer)
    {
        while (true)
        {
            if (_owners.GetValueOrDefault(id) is null or { Status: SiloStatus.Dead })
            {
                _owners[id] = world.Simulator.Random.OneOf(world.Cluster.Active);
            }

            var asking = world.Network.AskAsync(from.Node, (_owners[id] ?? from).Node, answer);
            if (await Task.WhenAny(asking, Task.Delay(RetryAfter, from.Node)) == asking)
            {
                return await asking;
            }
        }
    }
}
