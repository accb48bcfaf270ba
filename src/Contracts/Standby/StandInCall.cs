using System.Reflection;
using Orleans.Serialization.Invocation;

namespace LockActors.Contracts;

/// <summary>A call on a detour, as call filters see it: from its original caller, to the grain for which a standby
/// stands in. A filter that selects calls by their grain type or their source must not miss it.</summary>
internal abstract class StandInCall(IGrainCallContext call, GrainId? source) : IGrainCallContext
{
    public GrainId TargetId { get; } = OriginalOf(call);

    public abstract object Grain { get; }

    public IInvokable Request => call.Request;

    public GrainId? SourceId => source;

    public GrainInterfaceType InterfaceType => call.InterfaceType;

    public string InterfaceName => call.InterfaceName;

    public string MethodName => call.MethodName;

    public MethodInfo InterfaceMethod => call.InterfaceMethod;

    public object? Result { get => call.Result; set => call.Result = value; }

    public Response? Response { get => call.Response; set => call.Response = value; }

    /// <summary>Whether a call only finds the way for other calls, or protects the leases of the cluster. Filters do
    /// not see it: it belongs to no caller, and a slow filter must not make its silo silent. It neither grants nor ends
    /// a lock.</summary>
    public static bool IsForRouting(IGrainCallContext call) =>
        call.Request.GetInterfaceType() == typeof(ISiloRouterGrain)
        || call.Request.GetInterfaceType() == typeof(ISiloRestoreGrain)
        || (call.Request.GetInterfaceType() == typeof(ISiloStandbyGrain)
            && call.MethodName is nameof(ISiloStandbyGrain.PingAsync) or nameof(ISiloStandbyGrain.FindSilentSilosAsync)
                or nameof(ISiloStandbyGrain.LocateAsync) or nameof(ISiloStandbyGrain.RankActorsAsync));

    public virtual Task Invoke() => call.Invoke();

    private static GrainId OriginalOf(IGrainCallContext call) => call.Request.GetInterfaceType().Name switch
    {
        _ when call.TargetId.Type == LockGrainTypes.StandbyType => new(LockGrainTypes.LockType, KeyOf(call)),
        nameof(ILockIndexGrain) => new(GrainType.Create(LockGrainTypes.Index), KeyOf(call)),
        nameof(ILockMonitorGrain) => new(GrainType.Create(LockGrainTypes.Monitor), KeyOf(call)),
        nameof(ILockRenewalGrain) => GrainId.Create(LockGrainTypes.Renewal, "0"),
        _ => call.TargetId,
    };

    /// <summary>The key with its usual hash code. That of a standby is chosen for its gateway.</summary>
    private static IdSpan KeyOf(IGrainCallContext call) => new(call.TargetId.Key.AsSpan().ToArray());
}
