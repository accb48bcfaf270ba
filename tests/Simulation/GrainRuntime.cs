using System.Reflection;

namespace LockActors.Simulation;

/// <summary>What the grains of a silo need of the runtime: references to other grains. It collects none that is
/// idle.</summary>
public class GrainRuntime : DispatchProxy
{
    private IGrainFactory _factory = null!;

    public static IGrainRuntime For(IGrainFactory factory)
    {
        var runtime = Create<IGrainRuntime, GrainRuntime>();
        ((GrainRuntime)(object)runtime)._factory = factory;
        return runtime;
    }

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => targetMethod!.Name switch
    {
        "get_GrainFactory" => _factory,
        nameof(IGrainRuntime.DelayDeactivation) => null,
        var name => throw new NotSupportedException(name),
    };
}
