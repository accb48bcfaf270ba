namespace LockActors.Grains;

/// <summary>The silos of the cluster, and the calls that show whether they work.</summary>
internal interface IPeerPings
{
    SiloAddress Self { get; }

    /// <summary>The other active silos. One without lock grains has a part of the grain directory too.</summary>
    IEnumerable<SiloAddress> Members { get; }

    /// <summary>The silos on this store that are shutting down, and may still have locks.</summary>
    IEnumerable<SiloAddress> Stopping { get; }

    /// <summary>The active silos that can be asked whether they reach this store, including this one.</summary>
    IEnumerable<SiloAddress> OnStore { get; }

    /// <inheritdoc cref="CrashedSilos.Blocked"/>
    IEnumerable<SiloAddress> Crashed { get; }

    /// <param name="wasSilent">Whether standbys may have served the silo's keys.</param>
    Task PingAsync(SiloAddress silo, bool wasSilent = false);

    /// <inheritdoc cref="Contracts.ISiloRouterGrain.ReachesStoreAsync"/>
    Task<bool> ReachesStoreAsync(SiloAddress silo, bool mustRead);
}
