namespace LockActors.Monitoring;

/// <summary>One interval in the time series of a lock service's statistics.</summary>
/// <param name="Grants">Grants per second.</param>
/// <param name="Losses">The number of leases that ended without being released.</param>
public sealed record OverviewPoint(double Grants, long Losses);
