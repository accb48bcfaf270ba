using LockActors.Server.Requests;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace LockActors.Server.Security;

/// <summary>Logs at startup whether the application's fallback policy protects a lock server without API keys. Nothing
/// in the application's code shows that, and it decides whether callers who are not signed in are served.</summary>
internal sealed class FallbackPolicyNotice(
    EndpointDataSource endpoints,
    ApplicationPolicies policies,
    IOptions<LockServerOptions> options,
    ILogger<FallbackPolicyNotice> log)
{
    public async Task LogAsync()
    {
        if (options.Value.IsStandalone || options.Value.Keys.Count > 0)
        {
            return;
        }

        var lists = endpoints.Endpoints.OfType<RouteEndpoint>()
            .Where(static endpoint => endpoint.Metadata.GetMetadata<LockListEndpointMarker>() is not null);
        foreach (var list in lists)
        {
            var copy = await policies.CopyOfAsync(list).ConfigureAwait(false);
            var root = $"{list.RoutePattern.RawText![..^RawLockKey.Root.Length]}/";
            if (copy is { UsesFallback: true, AllowsAnonymous: true })
            {
                log.FallbackPolicyWaived(root);
            }
            else if (copy.UsesFallback)
            {
                log.FallbackPolicyApplies(root);
            }
        }
    }
}
