namespace LockActors.Grains;

/// <summary>The silos that were in the cluster before this one started, and may have left leases.</summary>
/// <param name="Active">The silos that the membership table listed as active. They may have crashed unnoticed.</param>
/// <param name="CrashedUntil">Until when the leases of the silos that it listed as crashed may be valid.</param>
internal sealed record Predecessors(SiloAddress[] Active, TimeSpan CrashedUntil);
