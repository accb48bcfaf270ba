using LockActors.Contracts;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Grains;

/// <summary>Adds to an acquire what only a call filter can see: the calling grain, as the default holder name, and the
/// request context as the caller sent it, for the grant or recall that is pushed back. The entries that the silo's
/// filters add must stay on the silo, because a client may lack their types.</summary>
internal sealed class AcquireCallerFilter : IIncomingGrainCallFilter
{
    private static readonly ServiceDescriptor Registration =
        ServiceDescriptor.Singleton<IIncomingGrainCallFilter>(new AcquireCallerFilter());

    /// <summary>Registers the filter once, ahead of the application's filters.</summary>
    public static void AddTo(IServiceCollection services)
    {
        services.Remove(Registration);
        services.Insert(0, Registration);
    }

    public Task Invoke(IIncomingGrainCallContext context)
    {
        if (context.Grain is not (LockGrainBase or IStandIn))
        {
            if (context.Grain is SiloBoundGrain)
            {
                // The hint has placed the grain. It is no string, which the application's filters may expect.
                RequestContext.Remove(ContextEntries.PlacementHint);
            }

            return context.Invoke();
        }

        var relayedSource = StandbyCallFilter.RelayedSourceOf(context);
        if (context is { Grain: LockGrainBase, MethodName: nameof(ILockGrain.AcquireAsync) }
            && context.Request.GetArgument(0) is AcquireCall call)
        {
            var entries = ContextEntries.Capture();
            var grain = GrainMessageMapper.HolderOf(call) is null
                && (relayedSource ?? context.SourceId) is { } id && !id.IsClient()
                ? GrainHolderName.Of(id).Value
                : null;
            if (entries != call.Context || grain is not null)
            {
                context.Request.SetArgument(0, call with { Context = entries, CallingGrain = grain });
            }
        }

        return context.Grain is IStandIn || relayedSource is not null
            ? context.TargetContext.ActivationServices.GetRequiredService<StandbyCallFilter>()
                .InvokeAsync(context, relayedSource)
            : context.Invoke();
    }
}
