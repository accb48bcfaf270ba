using Orleans.CodeGeneration;
using Orleans.Serialization.Invocation;

namespace LockActors.Simulation.Swarm;

/// <summary>Turns the calls of grain references into messages, after the outgoing filters. The product creates further
/// instances with filters of its own.</summary>
internal sealed class ModelReferenceRuntime(
    OrleansProcess process, ModelGrainFactory grains, IEnumerable<IOutgoingGrainCallFilter> filters)
    : IGrainReferenceRuntime
{
    private readonly IOutgoingGrainCallFilter[] _filters = [.. filters];

    public async ValueTask<T?> InvokeMethodAsync<T>(
        GrainReference reference, IInvokable request, InvokeMethodOptions options)
    {
        var call = new OutgoingCall(reference, request, _filters, process);
        await call.Invoke().ConfigureAwait(false);
        return (T?)call.Result;
    }

    public async ValueTask InvokeMethodAsync(
        GrainReference reference, IInvokable request, InvokeMethodOptions options) =>
        await InvokeMethodAsync<object>(reference, request, options).ConfigureAwait(false);

    public void InvokeMethod(GrainReference reference, IInvokable request, InvokeMethodOptions options) =>
        _ = InvokeMethodAsync(reference, request, options).AsTask().Observed();

    public object Cast(IAddressable grain, Type interfaceType) => grains.ReferenceTo(grain.GetGrainId(), interfaceType);

    private sealed class OutgoingCall(
        GrainReference reference, IInvokable request, IOutgoingGrainCallFilter[] filters, OrleansProcess process)
        : FilteredCall(request, reference.GrainId), IOutgoingGrainCallContext
    {
        public IGrainContext? SourceContext { get; } = GrainActivation.Current;

        public override GrainId? SourceId => SourceContext?.GrainId;

        public override object Grain => reference;

        protected override int FilterCount => filters.Length;

        protected override Task InvokeFilterAsync(int index) => filters[index].Invoke(this);

        protected override Task<Response> InvokeTargetAsync() =>
            process.SendAsync(new(process, SourceId ?? process.ClientId, TargetId, Request));
    }
}
