using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Messaging;

namespace LockActors.Client.Orleans;

/// <summary>Recognizes services whose classes are internal to Orleans.</summary>
internal static class OrleansServices
{
    /// <summary>Whether a hosted service is the one that starts and stops Orleans.</summary>
    public static bool IsSiloOrClient(IHostedService service) =>
        service is IClusterClient || service.GetType().FullName == "Orleans.Hosting.SiloHostedService";

    /// <summary>Whether a class is in one of Orleans' packages. The names of an application's namespaces and assemblies
    /// can begin with <c>Orleans.</c> too.</summary>
    public static bool IsPartOfOrleans(Type type) =>
        type.Assembly.GetCustomAttribute<AssemblyProductAttribute>()?.Product == "Microsoft Orleans";

    /// <summary>Whether a service is Orleans' reader of the gateway list. If a later Orleans has another, it works
    /// without the <see cref="GatewayBackoff"/>.</summary>
    public static bool IsGatewayManager(ServiceDescriptor service) =>
        service is { IsKeyedService: false, ImplementationType.FullName: "Orleans.Messaging.GatewayManager" }
        && service.ServiceType.GetConstructors() is [var constructor]
        && constructor.GetParameters().Any(static parameter => parameter.ParameterType == typeof(IGatewayListProvider));
}
