namespace LockActors.Simulation.Swarm;

/// <summary>Knows the silo of the lock's grain. One silo owns that entry, and must answer each lookup.</summary>
internal sealed class GrainDirectory(World world)
{
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    private SiloProcess? _registered;
    private SiloProcess? _owner;

    /// <summary>The silo of the grain. One that is shutting down does not count.</summary>
    public SiloProcess? Host => _registered is { Status: SiloStatus.Active } ? _registered : null;

    public Task<SiloProcess?> LookUpAsync(SiloProcess from) => AskOwnerAsync(from, () => Host);

    /// <param name="previous">The silo from which the grain has migrated, if any.</param>
    /// <returns>The silo that has the grain now.</returns>
    public async Task<SiloProcess> RegisterAsync(SiloProcess silo, SiloProcess? previous) =>
        (await AskOwnerAsync(silo, () => _registered = Host is null || Host == previous ? silo : Host))!;

    public void Unregister(SiloProcess silo) => _registered = _registered == silo ? null : _registered;

    /// <summary>The entry is lost with its owner, so Orleans deactivates the grain.</summary>
    public void OnDead(SiloProcess silo)
    {
        if (silo == _owner && Host is { } host)
        {
            _registered = null;
            host.Node.After(
                world.Simulator.Between(0.001, 0.05),
                () => host.Catalog.DeactivateLock(DeactivationReasonCode.DirectoryFailure));
        }
    }

    private async Task<SiloProcess?> AskOwnerAsync(SiloProcess from, Func<SiloProcess?> answer)
    {
        while (true)
        {
            if (_owner is null or { Status: SiloStatus.Dead })
            {
                _owner = world.Simulator.Random.OneOf(world.Cluster.Active);
            }

            var asking = world.Network.AskAsync(from.Node, (_owner ?? from).Node, answer);
            if (await Task.WhenAny(asking, Task.Delay(RetryAfter, from.Node)) == asking)
            {
                return await asking;
            }
        }
    }
}
