using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace LockActors.Client.Orleans;

/// <summary>Finds the hosted services that an application's host has started.</summary>
/// <param name="registrations">The application's services; empty if they are unknown.</param>
internal sealed class HostedServices(IServiceProvider application, IEnumerable<ServiceDescriptor> registrations)
{
    /// <summary>Returns the services in the order of their start. It reads the host's own list, because resolving the
    /// services again would construct each transient one a second time. That remains the only way for another
    /// implementation of the host.</summary>
    public IEnumerable<IHostedService> InStartOrder()
    {
        var host = application.GetService<IHost>();
        var started = host?.GetType().GetField("_hostedServices", BindingFlags.Instance | BindingFlags.NonPublic);
        return started?.GetValue(host) as IEnumerable<IHostedService> ?? application.GetServices<IHostedService>();
    }

    /// <summary>Whether a service's class is registered as transient. Such a service is never stopped early, because
    /// its application may rely on its place.</summary>
    public bool IsTransient(IHostedService service) => registrations.Any(one =>
        one is { Lifetime: ServiceLifetime.Transient, IsKeyedService: false }
        && one.ImplementationType == service.GetType());
}
