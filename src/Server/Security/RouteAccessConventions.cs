using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Server.Security;

/// <summary>Declares the <see cref="RouteAccess"/> of a route.</summary>
internal static class RouteAccessConventions
{
    public static IEndpointConventionBuilder Requires(this IEndpointConventionBuilder route, AccessRule rule)
    {
        var attribute = new AuthorizeAttribute(rule.PolicyName);
        route.Finally(endpoint =>
        {
            NameApplicationSchemesBefore(attribute, endpoint.Metadata);
            endpoint.RequestDelegate = endpoint.ApplicationServices.GetRequiredService<AccessGate>()
                .Guard(rule, endpoint.RequestDelegate!);
        });
        return route.WithAccess(new(attribute, rule));
    }

    /// <summary>Declares a route that needs no API key. The application's policies still apply to it.</summary>
    /// <param name="isPublic">Whether a request is exempt from those policies too. Default: none is.</param>
    public static IEndpointConventionBuilder NeedsNoKey(
        this IEndpointConventionBuilder route, Func<HttpContext, bool>? isPublic = null)
    {
        route.Finally(
            endpoint => endpoint.RequestDelegate = AccessGate.GuardWithoutKey(isPublic, endpoint.RequestDelegate!));
        return route.WithAccess(new(new AllowAnonymousAttribute()));
    }

    /// <summary>Adds the metadata, and turns the application's output cache off. That ignores <c>no-store</c>, and
    /// would answer anonymous callers with stale locks, or before the <see cref="AccessGate"/>.</summary>
    private static IEndpointConventionBuilder WithAccess(this IEndpointConventionBuilder route, RouteAccess access) =>
        route.WithMetadata(access.Attribute, access).CacheOutput(static cache => cache.NoCache());

    /// <summary>Makes the lock server's scheme the last one of the combined policy. ASP.NET Core takes the primary
    /// identity from the last scheme, which also has the last word in a refusal.</summary>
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
