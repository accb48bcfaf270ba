using LockActors.Contracts;

namespace LockActors.Grains;

/// <summary>Calls the restore services of other silos through Orleans.</summary>
internal sealed class RestorePeers(IClusterMembershipService membership, PeerSilos peers, StandbyReferences references)
    : IRestorePeers
{
    public SiloAddress Self => peers.Self;

    public IReadOnlyList<Peer> All
    {
        get
        {
            var features = peers.Features;
            return
            [
                .. membership.CurrentSnapshot.Members.Values
                    .Where(member => !member.SiloAddress.Equals(Self))
                    .Select(member => new Peer(
                        member.SiloAddress,
                        member.Status,
                        MayHostLocks: features.IsHost(member.SiloAddress) != false,
                        features.CoordinatesRestores(member.SiloAddress))),
            ];
        }
    }

    public async Task SendReportAsync(SiloAddress silo, LeaseReport report) =>
        await ServiceOn(silo).TakeReportAsync(report).ConfigureAwait(false);

    /// <summary>A silo that lacks the call, or whose filter rejects it, counts as having restored its leases if it
    /// answers and reaches the store. It extends the grace period by itself while it restores.</summary>
    public async Task<LeaseReport?> ReportIfRestoredAsync(Peer silo, string serverId)
    {
        try
        {
            return silo.CoordinatesRestores
                ? await ServiceOn(silo.Address).ReportIfRestoredAsync(serverId).ConfigureAwait(false)
                : await peers.CanRestoreAsync(silo.Address).ConfigureAwait(false) ? new(silo.Address) : null;
        }
        catch (Exception error) when (!GrainCallErrors.IsOutage(error))
        {
            return await peers.IsRunningAsync(silo.Address).ConfigureAwait(false) ? new(silo.Address) : null;
        }
    }

    public async Task<HandOverClaim[]> ClaimAsync(SiloAddress silo, HandedOverLease[] leases) =>
        await ServiceOn(silo).ClaimAsync(leases).ConfigureAwait(false);

    private ISiloRestoreGrain ServiceOn(SiloAddress silo) => references.ServiceOn<ISiloRestoreGrain>(silo);
}
