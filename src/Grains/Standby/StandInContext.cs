using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Grains;

/// <summary>The activation of a standby grain, with the id and the class of the grain for which it stands in.</summary>
internal sealed class StandInContext(IGrainContext actual, GrainId id, IStandIn grain) : IGrainContext
{
    public GrainId GrainId => id;

    public object GrainInstance => field ??= grain.CreateOriginal(this);

    public GrainReference GrainReference =>
        (GrainReference)ActivationServices.GetRequiredService<IGrainFactory>().GetGrain(id);

    public GrainAddress Address => new()
    {
        GrainId = id,
        ActivationId = ActivationId,
        SiloAddress = actual.Address.SiloAddress,
        MembershipVersion = actual.Address.MembershipVersion,
    };

    public ActivationId ActivationId => actual.ActivationId;

    public IServiceProvider ActivationServices => actual.ActivationServices;

    public IGrainLifecycle ObservableLifecycle => actual.ObservableLifecycle;

    public IWorkItemScheduler Scheduler => actual.Scheduler;

    public Task Deactivated => actual.Deactivated;

    public object GetTarget() => GrainInstance;

    public object? GetComponent(Type componentType) => actual.GetComponent(componentType);

    public void SetComponent<TComponent>(TComponent? value)
        where TComponent : class => actual.SetComponent(value);

    public void ReceiveMessage(object message) => actual.ReceiveMessage(message);

    public void Activate(Dictionary<string, object>? requestContext, CancellationToken cancellationToken = default) =>
        actual.Activate(requestContext, cancellationToken);

    public void Deactivate(DeactivationReason deactivationReason, CancellationToken cancellationToken = default) =>
        actual.Deactivate(deactivationReason, cancellationToken);

    public void Rehydrate(IRehydrationContext context) => actual.Rehydrate(context);

    public void Migrate(Dictionary<string, object>? requestContext, CancellationToken cancellationToken = default) =>
        actual.Migrate(requestContext, cancellationToken);

    public bool Equals(IGrainContext? other) => other?.ActivationId == ActivationId;
}
