using System.Reflection;
using LockActors.Contracts;

namespace LockActors.Simulation.SlowCalls;

/// <summary>What a client of a cluster asks for references: there is one grain, and one kind of observer. The grain
/// that renews many leases is not there, as in an old cluster, so that each renewal goes its own way.</summary>
public class GrainFactory : DispatchProxy
{
    private ILockGrain _grain = null!;
    private Func<ILockObserver, ILockObserver> _refer = null!;

    public static IGrainFactory For(ILockGrain grain, Func<ILockObserver, ILockObserver> refer)
    {
        var factory = Create<IGrainFactory, GrainFactory>();
        ((GrainFactory)(object)factory)._grain = grain;
        ((GrainFactory)(object)factory)._refer = refer;
        return factory;
    }

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => targetMethod!.Name switch
    {
        nameof(IGrainFactory.GetGrain) when targetMethod.ReturnType == typeof(ILockRenewalGrain) =>
            throw new ArgumentException("There is no such grain."),
        nameof(IGrainFactory.GetGrain) => _grain,
        nameof(IGrainFactory.CreateObjectReference) => _refer((ILockObserver)args![0]!),
        _ => null,
    };
}
