using LockActors.Server.Requests;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace LockActors.Server.Security;

/// <summary>Logs at startup whether the application's fallback policy protects a lock server without API keys. Nothing
/// in the application's code shows that, and it decides whether callers who are not signed in are served.</summary>
internal sealed class FallbackPolicyNotice(
    EndpointDataSource endpoints,
    IOptions<AuthorizationOptions> authorization,
    KeyRing ring,
    ILogger<FallbackPolicyNotice> log)
{
    public void Log()
    {
        // A policy provider of the application is not asked, because it may need a request.
        var fallback = authorization.Value.FallbackPolicy;
        if (!ring.HasNoKeys || fallback is null || fallback.Requirements.All(static one => one is AccessRule))
        {
            return;
        }

        foreach (var list in endpoints.Endpoints.OfType<RouteEndpoint>().Where(IsListWithoutAPolicy))
        {
            var root = $"{list.RoutePattern.RawText![..^RawLockKey.Root.Length]}/";
            if (RouteAccess.Of(list)!.AllowsAnonymous(list))
            {
                log.FallbackPolicyWaived(root);
            }
            else
            {
                log.FallbackPolicyApplies(root);
            }
        }
    }

    private static bool IsListWithoutAPolicy(RouteEndpoint endpoint) =>
        endpoint.Metadata.GetMetadata<LockListEndpointMarker>() is not null
        && endpoint.Metadata.GetMetadata<SignInPolicies>() is null
        && !RouteAccess.Of(endpoint)!.HasGroupPolicy(endpoint);
}
