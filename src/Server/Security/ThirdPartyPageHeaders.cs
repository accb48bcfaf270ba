using LockActors.Server.Requests;
using Microsoft.AspNetCore.Builder;

namespace LockActors.Server.Security;

/// <summary>Relaxes the content security policy for third-party pages such as the Orleans Dashboard, which use inline
/// styles and embedded fonts. Scripts are still restricted to this server.</summary>
internal static class ThirdPartyPageHeaders
{
    private const string Policy = "default-src 'self'; style-src 'self' 'unsafe-inline'; font-src 'self' data:; "
        + "img-src 'self' data:; object-src 'none'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'";

    public static T WithThirdPartyPages<T>(this T endpoints)
        where T : IEndpointConventionBuilder
    {
        endpoints.Finally(static endpoint =>
        {
            if (endpoint.RequestDelegate is { } answer)
            {
                endpoint.RequestDelegate = context =>
                {
                    SecurityHeaders.Add(context);
                    context.Response.Headers.ContentSecurityPolicy = Policy;
                    return answer(context);
                };
            }
        });
        return endpoints;
    }
}
