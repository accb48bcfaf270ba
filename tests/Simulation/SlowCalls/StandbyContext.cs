using System.Reflection;
using LockActors.TestKit;

namespace LockActors.Simulation.SlowCalls;

/// <summary>The context of a standby grain, which needs only its id and its address.</summary>
public class StandbyContext : DispatchProxy
{
    private static readonly GrainId Id = GrainId.Create("standby", Some.Key.Value);

    private SiloAddress _silo = null!;

    internal static IGrainContext On(IActivationHost silo)
    {
        var context = Create<IGrainContext, StandbyContext>();
        ((StandbyContext)context)._silo = silo.SiloAddress;
        return context;
    }

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => targetMethod!.Name switch
    {
        $"get_{nameof(IGrainContext.GrainId)}" => Id,
        $"get_{nameof(IGrainContext.Address)}" => new GrainAddress { GrainId = Id, SiloAddress = _silo },
        _ => throw new NotSupportedException(),
    };
}
