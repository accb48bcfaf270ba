using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;

namespace LockActors.Server.Security;

/// <summary>Endpoint metadata that says how the lock server itself protects a route.</summary>
/// <param name="Attribute">The authorization metadata that the lock server has added to the endpoint. Any other is the
/// application's.</param>
/// <param name="Rule">The route's rule; null if it needs no API key.</param>
internal sealed record RouteAccess(object Attribute, AccessRule? Rule = null)
{
    public static RouteAccess? Of(Endpoint? endpoint) => endpoint?.Metadata.GetMetadata<RouteAccess>();

    /// <summary>Returns the application's metadata of one type.</summary>
    public T[] OfApplication<T>(Endpoint endpoint)
        where T : class =>
        [.. endpoint.Metadata.GetOrderedMetadata<T>().Where(item => !ReferenceEquals(item, Attribute))];

    /// <summary>Whether the application has put a policy on the endpoint, which replaces its fallback policy.</summary>
    public bool HasGroupPolicy(Endpoint endpoint) =>
        Has<IAuthorizeData>(endpoint) || Has<AuthorizationPolicy>(endpoint);

    /// <summary>Whether the application has exempted the endpoint from its policies.</summary>
    public bool AllowsAnonymous(Endpoint endpoint) => Has<IAllowAnonymous>(endpoint);

    private bool Has<T>(Endpoint endpoint)
        where T : class => endpoint.Metadata.GetOrderedMetadata<T>().Count > (Attribute is T ? 1 : 0);
}
