using LockActors.Contracts;

namespace LockActors.Grains;

/// <summary>The other silos of the cluster, and the calls of their <see cref="ISiloRestoreGrain"/>.</summary>
internal interface IRestorePeers
{
    SiloAddress Self { get; }

    /// <summary>The other silos, including the dead ones that the membership table still lists.</summary>
    IReadOnlyList<Peer> All { get; }

    /// <inheritdoc cref="ISiloRestoreGrain.TakeReportAsync"/>
    Task SendReportAsync(SiloAddress silo, LeaseReport report);

    /// <inheritdoc cref="ISiloRestoreGrain.ReportIfRestoredAsync"/>
    Task<LeaseReport?> ReportIfRestoredAsync(Peer silo, string serverId);

    /// <inheritdoc cref="ISiloRestoreGrain.ClaimAsync"/>
    Task<HandOverClaim[]> ClaimAsync(SiloAddress silo, HandedOverLease[] leases);
}
