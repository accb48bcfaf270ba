using System.Reflection;
using System.Runtime.ExceptionServices;
using LockActors.Contracts;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Grains;

/// <summary>Presents a call that has taken a detour to the silo's other incoming filters as a
/// <see cref="StandInCall"/>: from its original caller to its original grain. Orleans cannot replace a call's context,
/// so this class runs those filters itself. <see cref="AcquireCallerFilter"/> calls it, because one more registered
/// filter would slow every call of the silo.</summary>
internal sealed class StandbyCallFilter(IServiceProvider services)
{
    /// <summary>Whether no filter of the application runs earlier, and would see the standby's own id.</summary>
    public bool IsFirst => All[0] is AcquireCallerFilter;

    private IIncomingGrainCallFilter[] All => field ??= [.. services.GetServices<IIncomingGrainCallFilter>()];

    /// <summary>The original caller of a relayed call; null for any other. Only a relay may name one.</summary>
    public static GrainId? RelayedSourceOf(IIncomingGrainCallContext call) =>
        call.SourceId?.Type == LockGrainTypes.SiloStandbyType
            ? RequestContext.Get(RelayedCall.SourceEntry) as GrainId?
            : null;

    /// <param name="relayedSource">See <see cref="RelayedSourceOf"/>.</param>
    public async Task InvokeAsync(IIncomingGrainCallContext call, GrainId? relayedSource)
    {
        if (relayedSource is not null && !IsFirst)
        {
            throw new SiloUnavailableException("The silo takes no relayed calls.");
        }

        var source = relayedSource ?? call.SourceId;
        RequestContext.Remove(ContextEntries.PlacementHint);
        RequestContext.Remove(RelayedCall.SourceEntry);
        if (call.MethodName == nameof(ISiloRouterGrain.RelayAsync) && source is { } caller)
        {
            RequestContext.Set(RelayedCall.SourceEntry, caller);
        }

        var next = Array.FindIndex(All, static filter => filter is AcquireCallerFilter) + 1;
        await new IncomingCall(call, source, StandInCall.IsForRouting(call) ? default : All.AsMemory(next)).Invoke();
    }

    /// <param name="filters">The filters that have yet to see the call.</param>
    private sealed class IncomingCall(
        IIncomingGrainCallContext call, GrainId? source, ReadOnlyMemory<IIncomingGrainCallFilter> filters)
        : StandInCall(call, source), IIncomingGrainCallContext
    {
        private readonly IIncomingGrainCallContext _call = call;

        public IGrainContext TargetContext => field ??= _call.Grain is IStandIn standIn
            ? new StandInContext(_call.TargetContext, TargetId, standIn)
            : _call.TargetContext;

        public override object Grain => TargetContext.GrainInstance!;

        public MethodInfo ImplementationMethod => Grain.GetType().GetMethod(MethodName) ?? _call.ImplementationMethod;

        public override async Task Invoke() => await (!filters.IsEmpty
            ? filters.Span[0].Invoke(new IncomingCall(_call, SourceId, filters[1..]))
            : (_call.Grain as IStandIn)?.ServeAsync(InvokeMethodAsync) ?? InvokeMethodAsync());

        private async Task InvokeMethodAsync()
        {
            Response = await Request.Invoke();
            if (Response.Exception is { } error)
            {
                ExceptionDispatchInfo.Throw(error);
            }
        }
    }
}
