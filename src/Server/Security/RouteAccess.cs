using Microsoft.AspNetCore.Http;

namespace LockActors.Server.Security;

/// <summary>Endpoint metadata that says how the lock server itself protects a route.</summary>
/// <param name="Attribute">The authorization metadata that the lock server has added to the endpoint. Any other is the
/// application's.</param>
internal sealed record RouteAccess(RouteKind Kind, object? Attribute = null, AccessRule? Rule = null)
{
    public static RouteAccess? Of(Endpoint? endpoint) => endpoint?.Metadata.GetMetadata<RouteAccess>();
}
