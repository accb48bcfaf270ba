using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Metadata;

namespace LockActors.Grains;

/// <summary>Pings a silo on which no grain of LockActors can be placed, because it has none or is shutting down. It
/// calls Orleans' internal silo control, which needs neither a placement nor the grain directory.</summary>
internal class RuntimePing(IServiceProvider services)
{
    private static readonly GrainType SiloControl = SystemTargetGrainId.CreateGrainType("silo-control");

    /// <summary>The method of the silo control that serves as a ping. Its method <c>Ping</c> would log each call.
    /// </summary>
    private static readonly MethodInfo? Method = Type.GetType("Orleans.ISiloControl, Orleans.Core")
        ?.GetMethod("GetActivationCount", [typeof(CancellationToken)]);

    /// <summary>Whether this version of Orleans has that method. If not, every silo counts as answering.</summary>
    public static bool IsSupported => Method is not null;

    public virtual Task SendAsync(SiloAddress silo)
    {
        if (Method is null)
        {
            return Task.CompletedTask;
        }

        var control = services.GetRequiredService<IGrainFactory>().GetGrain(
            SystemTargetGrainId.Create(SiloControl, silo).GrainId,
            services.GetRequiredService<GrainInterfaceTypeResolver>().GetGrainInterfaceType(Method.DeclaringType!));
        return (Task)Method.Invoke(control, BindingFlags.DoNotWrapExceptions, null, [CancellationToken.None], null)!;
    }
}
