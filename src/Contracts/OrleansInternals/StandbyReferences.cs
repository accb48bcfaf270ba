using Microsoft.Extensions.DependencyInjection;
using Orleans.CodeGeneration;
using Orleans.Serialization.Cloning;
using Orleans.Serialization.Invocation;
using Orleans.Serialization.Serializers;

namespace LockActors.Contracts;

/// <summary>Creates the references for calls that take another way than to their grain. The application's outgoing
/// filters see each such call once, as a <see cref="StandInCall"/>.</summary>
/// <remarks>A plain Orleans client registers nothing of LockActors. So these references get further instances of
/// Orleans' reference runtime, which have other filters.</remarks>
internal sealed class StandbyReferences
{
    private readonly IServiceProvider _services;
    private readonly IGrainFactory _grains;
    private readonly IOutgoingGrainCallFilter[] _filters;

    /// <summary>Null if the application has no outgoing filter.</summary>
    private readonly IGrainReferenceRuntime? _runtime;

    private readonly IGrainReferenceRuntime? _unfiltered;

    public StandbyReferences(IServiceProvider services)
    {
        _services = services;
        _grains = services.GetRequiredService<IGrainFactory>();
        _filters =
            [.. services.GetServices<IOutgoingGrainCallFilter>().Select(filter => new WrappedFilter(filter, _grains))];
        try
        {
            _unfiltered = CreateRuntime([]);
            _runtime = _filters is [] ? null : CreateRuntime([.. _filters]);
        }
        catch (InvalidOperationException)
        {
            _unfiltered = null;
        }
    }

    /// <summary>Whether this process can have its calls relayed. It cannot if its reference runtime takes no filters.
    /// </summary>
    public bool CanRelay => _unfiltered is not null;

    /// <summary>Returns a grain on a silo. Use it in an async method, because it sets the placement hint.</summary>
    public T GetOn<T>(SiloAddress silo, GrainId id)
        where T : IAddressable
    {
        RequestContext.Set(ContextEntries.PlacementHint, silo);
        return Get<T>(id);
    }

    /// <summary>Returns the standby service of a silo, like <see cref="GetOn"/>.</summary>
    public T ServiceOn<T>(SiloAddress silo)
        where T : IAddressable =>
        GetOn<T>(silo, GrainId.Create(LockGrainTypes.SiloStandbyType, silo.ToParsableString()));

    /// <param name="relay">From <see cref="CreateRelay"/>. Default: the grain is called directly.</param>
    public T Get<T>(GrainId id, IGrainReferenceRuntime? relay = null)
        where T : IAddressable
    {
        var grain = _grains.GetGrain<T>(id);
        if ((relay ?? _runtime) is not { } runtime || grain is not GrainReference plain)
        {
            return grain;
        }

        var shared = new GrainReferenceShared(
            id.Type,
            plain.InterfaceType,
            plain.InterfaceVersion,
            runtime,
            InvokeMethodOptions.None,
            _services.GetRequiredService<CodecProvider>(),
            _services.GetRequiredService<CopyContextPool>(),
            _services);
        return (T)Activator.CreateInstance(plain.GetType(), shared, id.Key)!;
    }

    /// <summary>Creates a runtime that gives each call to a silo's router, after the application's filters.</summary>
    /// <param name="silo">See <see cref="RelayedCall.Silo"/>.</param>
    public IGrainReferenceRuntime CreateRelay(ISiloRouterGrain router, SiloAddress? silo) =>
        CreateRuntime([.. _filters, new RelayFilter(router, silo)]);

    /// <summary>Makes a relayed call, which has passed the outgoing filters of its caller.</summary>
    public ValueTask<object?> InvokeAsync(GrainId target, IInvokable request)
    {
        var contract = _services.GetRequiredService<IGrainReferenceRuntime>()
            .Cast(_grains.GetGrain(target), request.GetInterfaceType());
        return _unfiltered!.InvokeMethodAsync<object?>((GrainReference)contract, request, InvokeMethodOptions.None);
    }

    private IGrainReferenceRuntime CreateRuntime(List<IOutgoingGrainCallFilter> filters) =>
        (IGrainReferenceRuntime)ActivatorUtilities.CreateInstance(
            _services, _services.GetRequiredService<IGrainReferenceRuntime>().GetType(), filters);

    private sealed class WrappedFilter(IOutgoingGrainCallFilter filter, IGrainFactory grains) : IOutgoingGrainCallFilter
    {
        public Task Invoke(IOutgoingGrainCallContext context) =>
            StandInCall.IsForRouting(context) ? context.Invoke() : filter.Invoke(new OutgoingCall(context, grains));
    }

    private sealed class RelayFilter(ISiloRouterGrain router, SiloAddress? silo) : IOutgoingGrainCallFilter
    {
        public async Task Invoke(IOutgoingGrainCallContext context)
        {
            RequestContext.Remove(ContextEntries.PlacementHint);
            var answer = router.RelayAsync(new(context.TargetId, context.Request) { Silo = silo });
            if (context.Request is IRequest request && request.Options.HasFlag(InvokeMethodOptions.OneWay))
            {
                _ = answer.Observed();
                context.Response = Response.Completed;
            }
            else
            {
                context.Result = await answer.ConfigureAwait(false);
            }
        }
    }

    private sealed class OutgoingCall(IOutgoingGrainCallContext call, IGrainFactory grains)
        : StandInCall(call, call.SourceId), IOutgoingGrainCallContext
    {
        public override object Grain => grains.GetGrain(TargetId, InterfaceType);

        public IGrainContext? SourceContext { get; } = call.SourceContext;
    }
}
