using LockActors.Contracts;
using Microsoft.Extensions.Options;
using Orleans.Concurrency;
using Orleans.Placement;

namespace LockActors.Grains;

/// <summary>Lets the other silos compare their settings and their store with those of this silo.</summary>
/// <remarks>It does not deactivate after a call, because all silos call a new one at once.</remarks>
[HostedGrainType(LockGrainTypes.Settings)]
[Reentrant]
[Immovable]
[RandomPlacement]
internal sealed class SiloSettingsGrain(
    IGrainContext context, ILocalSiloDetails silo, IOptions<LockGrainOptions> options)
    : SiloBoundGrain(context, silo), ISiloSettingsGrain
{
    public ValueTask<Dictionary<string, string>?> GetAsync() =>
        new(IsOnOwnSilo() ? ClusterWideSettings.Of(options.Value) : null);

    public async Task<LeaseSighting?> FindLeaseAsync(string key, Guid leaseId) => IsOnOwnSilo()
        ? await SharedStoreProbe.FindAsync(options.Value.Store, LockKey.Parse(key), LeaseId.FromBits(leaseId))
        : null;
}
