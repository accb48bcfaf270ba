using System.Reflection;
using System.Runtime.ExceptionServices;
using LockActors.Contracts;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Grains;

/// <summary>Shows the calls of standby grains to the silo's other incoming filters as a <see cref="StandInCall"/>.
/// Orleans cannot replace a call's context, so it runs those filters itself. <see cref="AcquireCallerFilter"/> calls
/// it, because one more registered filter would slow every call of the silo.</summary>
internal sealed class StandInFilter(IServiceProvider services)
{
    /// <summary>Whether no filter of the application runs earlier, and would see the standby's own id.</summary>
    public bool IsFirst => All[0] is AcquireCallerFilter;

    private IIncomingGrainCallFilter[] All => field ??= [.. services.GetServices<IIncomingGrainCallFilter>()];

    public Task InvokeAsync(IIncomingGrainCallContext call, IStandIn grain)
    {
        RequestContext.Remove(ContextEntries.PlacementHint);
        var next = Array.FindIndex(All, static filter => filter is AcquireCallerFilter) + 1;
        return new IncomingCall(call, grain, StandInCall.IsProbe(call) ? default : All.AsMemory(next)).Invoke();
    }

    /// <param name="filters">The filters that have yet to see the call.</param>
    private sealed class IncomingCall(
        IIncomingGrainCallContext call, IStandIn grain, ReadOnlyMemory<IIncomingGrainCallFilter> filters)
        : StandInCall(call), IIncomingGrainCallContext
    {
        private readonly IIncomingGrainCallContext _call = call;

        public IGrainContext TargetContext => field ??= new StandInContext(_call.TargetContext, TargetId, grain);

        public override object Grain => TargetContext.GrainInstance!;

        public MethodInfo ImplementationMethod => Grain.GetType().GetMethod(MethodName) ?? _call.ImplementationMethod;

        public override async Task Invoke() => await (filters.IsEmpty
            ? grain.ServeAsync(InvokeMethodAsync)
            : filters.Span[0].Invoke(new IncomingCall(_call, grain, filters[1..])));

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
