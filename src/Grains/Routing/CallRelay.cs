using LockActors.Contracts;
using Orleans.Serialization.Invocation;

namespace LockActors.Grains;

/// <summary>Invokes a relayed call on behalf of a process that is on a detour, or forwards it to the silo that it
/// names.</summary>
internal sealed class CallRelay(ILocalSiloDetails silo, StandbyReferences references, StandbyCallFilter filter)
{
    /// <summary>Whether this silo can relay calls. False if the application's filters would not see the original
    /// caller.</summary>
    public bool IsSupported => references.CanRelay && filter.IsFirst;

    /// <summary>Makes a call, or passes it on to its silo. Call it on the scheduler of the silo's standby service,
    /// which makes that the source of the call.</summary>
    public async Task<object?> RelayAsync(RelayedCall call)
    {
        if (call.Request is not IInvokable request || !IsRelayable(call.Target.Type, request.GetInterfaceType()))
        {
            throw new ArgumentException("Only the calls of lock grains and their standbys are relayed.", nameof(call));
        }

        if (!IsSupported)
        {
            throw new SiloUnavailableException("The silo cannot relay calls.");
        }

        return call.Silo is { } other && !other.Equals(silo.SiloAddress)
            ? await references.ServiceOn<ISiloRouterGrain>(other).RelayAsync(call with { Silo = null })
            : await references.InvokeAsync(call.Target, request);
    }

    private static bool IsRelayable(GrainType target, Type contract) => target == LockGrainTypes.SiloStandbyType
        ? contract == typeof(ILockRenewalGrain) || contract == typeof(ILockIndexGrain)
            || contract == typeof(ILockMonitorGrain)
        : (target == LockGrainTypes.LockType || target == LockGrainTypes.StandbyType)
            && (contract == typeof(ILockGrain) || contract == typeof(ILockWaitsGrain));
}
