namespace LockActors.Contracts;

/// <summary>The service with which silos agree on who restores each lease after a data loss. It is the same grain as
/// the <see cref="ISiloStandbyGrain"/>, also on a silo without standbys.</summary>
/// <remarks>Call filters do not see these calls, because they belong to no caller. None of them grants or ends a lock.
/// Call it only on a silo that <see cref="ClusterFeatures.CoordinatesRestores"/>.</remarks>
[Alias("LockActors.ISiloRestoreGrain")]
[GrainInterfaceType(InterfaceType)]
internal interface ISiloRestoreGrain : IGrainWithStringKey
{
    /// <summary>Its name in a silo's manifest.</summary>
    const string InterfaceType = "lockactors.restore";

    /// <summary>Gives this silo the report of another one.</summary>
    [Alias("TakeReport")]
    [ResponseTimeout("00:00:05")]
    Task TakeReportAsync(LeaseReport report);

    /// <summary>Asks whether this silo has restored its leases on a server that has lost data.</summary>
    /// <param name="serverId">Identifies that server.</param>
    /// <returns>The silo's report if it has; null if it is still restoring, or does not reach that server.</returns>
    [Alias("ReportIfRestored")]
    [ResponseTimeout("00:00:05")]
    Task<LeaseReport?> ReportIfRestoredAsync(string serverId);

    /// <summary>Lets the lock grains of this silo claim leases that another owner has handed over.</summary>
    /// <returns>For each lease, whether a grain of this silo restores it from now on.</returns>
    [Alias("Claim")]
    [ResponseTimeout("00:00:05")]
    Task<HandOverClaim[]> ClaimAsync(HandedOverLease[] leases);
}
