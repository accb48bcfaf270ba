using System.Security.Claims;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Authorization.Policy;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Server.Security;

/// <summary>Keeps the application's user on the lock server's endpoints. Their policies name the lock server's scheme,
/// so its result replaces the user that the application's policies would otherwise judge.</summary>
internal static class ApplicationAuthentication
{
    /// <summary>Returns the result for a request without an API key: the user that the application's policies get on
    /// any other endpoint.</summary>
    public static async Task<AuthenticateResult> OfUserAsync(HttpContext http)
    {
        var policies = await ApplicationPolicies.FindAsync(http).ConfigureAwait(false);
        if (policies.DeferredSchemes.Any())
        {
            var deferred = new AuthorizationPolicy(policies.Deferred!.Requirements, policies.DeferredSchemes);
            return await http.RequestServices.GetRequiredService<IPolicyEvaluator>().AuthenticateAsync(deferred, http)
                .ConfigureAwait(false);
        }

        var user = policies.NamesNoScheme ? DefaultUser.Read(http) : null;
        http.Features.Set(user);

        // In a successful result, an anonymous user would reach the claims transformation, and might gain a role.
        return user is { IsSignedIn: true } ? Success(user.User, user.Expires) : AuthenticateResult.NoResult();
    }

    /// <summary>Returns the result for a request with an API key. A policy of the group judges the key and the
    /// application's user together.</summary>
    public static async ValueTask<AuthenticateResult> WithUserAsync(HttpContext http, AuthenticateResult key)
    {
        if (DefaultUser.Read(http) is not { IsSignedIn: true } user
            || await ApplicationPolicies.FindAsync(http).ConfigureAwait(false)
                is not { InMiddleware.AuthenticationSchemes.Count: 0 })
        {
            return key;
        }

        var both = new ClaimsPrincipal(key.Principal!.Identities.Union(user.User.Identities));
        return Success(both, new[] { key.Properties?.ExpiresUtc, user.Expires }.Min());
    }

    private static AuthenticateResult Success(ClaimsPrincipal user, DateTimeOffset? expires) =>
        AuthenticateResult.Success(new AuthenticationTicket(user, new() { ExpiresUtc = expires }, AuthSchemes.Any));
}
