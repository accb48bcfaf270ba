using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace LockActors.Client.Orleans;

/// <summary>Finds the hosted services that an application's host has started.</summary>
/// <param name="registrations">The application's services; empty if they are unknown.</param>
internal sealed class HostedServices(IServiceProvider application, IEnumerable<ServiceDescriptor> registrations)
{
    /// <summary>The host's own list, in the order of the start; null for another implementation of the host.</summary>
    public IEnumerable<IHostedService>? Started => StartedField?.GetValue(Host) as IEnumerable<IHostedService>;

    private IHost? Host => application.GetService<IHost>();

    private FieldInfo? StartedField =>
        Host?.GetType().GetField("_hostedServices", BindingFlags.Instance | BindingFlags.NonPublic);

    /// <summary>Returns the services in the order of their start. It prefers the host's own list, because resolving the
    /// services again constructs each transient one a second time.</summary>
    public IEnumerable<IHostedService> InStartOrder() => Started ?? application.GetServices<IHostedService>();

    /// <summary>Replaces some of the <see cref="Started"/> services with an <see cref="EarlyStoppableService"/>. It has
    /// no effect once the host has begun to stop.</summary>
    public void MakeEarlyStoppable(IHostedService[] services) => StartedField!.SetValue(
        Host,
        Started!.Select(each => services.Contains(each, ReferenceEqualityComparer.Instance)
            ? new EarlyStoppableService(each)
            : each).ToArray());

    /// <summary>Whether a service's class is registered as transient, under any service type.</summary>
    public bool HasTransientClass(IHostedService service) => TransientRegistrationsOf(service).Any();

    /// <summary>Whether a service's class is registered as a transient <see cref="IHostedService"/>.</summary>
    public bool IsTransient(IHostedService service) =>
        TransientRegistrationsOf(service).Any(static one => one.ServiceType == typeof(IHostedService));

    private IEnumerable<ServiceDescriptor> TransientRegistrationsOf(IHostedService service) => registrations.Where(
        one => one is { Lifetime: ServiceLifetime.Transient, IsKeyedService: false }
            && one.ImplementationType == service.GetType());
}
