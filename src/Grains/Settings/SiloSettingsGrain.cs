using LockActors.Contracts;
using Microsoft.Extensions.Options;
using Orleans.Placement;

namespace LockActors.Grains;

/// <summary>Reports the settings of its silo to a silo that starts.</summary>
[HostedGrainType(LockGrainTypes.Settings)]
[Immovable]
[RandomPlacement]
internal sealed class SiloSettingsGrain(
    IGrainContext context, ILocalSiloDetails silo, IOptions<LockGrainOptions> options)
    : SiloBoundGrain(context, silo), ISiloSettingsGrain
{
    public ValueTask<Dictionary<string, string>?> GetAsync()
    {
        this.DeactivateOnIdle();
        return new(IsOnOwnSilo() ? ClusterWideSettings.Of(options.Value) : null);
    }
}
