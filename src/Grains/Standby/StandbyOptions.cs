using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace LockActors.Grains;

/// <summary>Whether the silo has standby grains. Its manifest depends on that, and cannot depend on
/// <see cref="LockGrainOptions"/>, whose store may need a grain factory.</summary>
internal sealed class StandbyOptions
{
    public bool IsEnabled { get; set; } = true;

    public static bool AreEnabled(IServiceProvider services) =>
        services.GetService<IOptions<StandbyOptions>>()?.Value.IsEnabled == true;
}
