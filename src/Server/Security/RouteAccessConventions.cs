using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Server.Security;

/// <summary>Declares the <see cref="RouteAccess"/> of a route.</summary>
internal static class RouteAccessConventions
{
    public static IEndpointConventionBuilder Requires(this IEndpointConventionBuilder route, AccessRule rule)
    {
        var attribute = new AuthorizeAttribute(rule.PolicyName);
        route.WithMetadata(attribute, new RouteAccess(RouteKind.Locks, attribute, rule));
        route.Finally(endpoint =>
        {
            NameApplicationSchemesBefore(attribute, endpoint.Metadata);
            endpoint.RequestDelegate = endpoint.ApplicationServices.GetRequiredService<AccessGate>()
                .Guard(rule, endpoint.RequestDelegate!);
        });
        return route;
    }

    public static IEndpointConventionBuilder NeedsNoKey(this IEndpointConventionBuilder route, RouteKind kind)
    {
        var attribute = new AllowAnonymousAttribute();
        return route.WithMetadata(attribute, new RouteAccess(kind, attribute));
    }

    /// <summary>Makes the lock server's scheme the last one of the combined policy. ASP.NET Core takes the primary
    /// identity from the last scheme, and no scheme can challenge a caller after the response has started.</summary>
    private static void NameApplicationSchemesBefore(AuthorizeAttribute own, IList<object> metadata)
    {
        var schemes = string.Join(
            ',', metadata.OfType<AuthorizationPolicy>().SelectMany(static policy => policy.AuthenticationSchemes));
        if (schemes != "")
        {
            metadata.Insert(metadata.IndexOf(own), new AuthorizeAttribute { AuthenticationSchemes = schemes });
        }
    }
}
