using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Routing.Matching;
using Microsoft.Extensions.Options;

namespace LockActors.Server.Security;

/// <summary>Routes a request without an API key to the <see cref="ApplicationEndpoint"/>, where the application's
/// policies judge the application's user. A request with a key keeps the mapped endpoint.</summary>
/// <remarks>One endpoint cannot serve both. ASP.NET Core merges all policies of an endpoint, so the lock server's
/// scheme would replace the application's user, and its policy would replace the fallback policy.</remarks>
internal sealed class ApplicationEndpointSelector(
    ApplicationPolicies policies,
    KeyRing ring,
    IOptions<LockServerOptions> options,
    IAuthenticationSchemeProvider schemes) : MatcherPolicy, IEndpointSelectorPolicy
{
    /// <summary>The files of the dashboard that a browser needs before it has signed in.</summary>
    private static readonly string[] LoginFiles =
        ["favicon.svg", "js/login.js", LoginRedirectRule.SignInPage, "js/signIn.js"];

    public override int Order => int.MaxValue;

    public bool AppliesToEndpoints(IReadOnlyList<Endpoint> endpoints) =>
        !options.Value.IsStandalone && endpoints.Any(static endpoint => RouteAccess.Of(endpoint) is not null);

    public async Task ApplyAsync(HttpContext httpContext, CandidateSet candidates)
    {
        for (var i = 0; i < candidates.Count; i++)
        {
            var candidate = candidates[i];
            if (candidates.IsValidCandidate(i) && RouteAccess.Of(candidate.Endpoint) is { } access)
            {
                var copy = await policies.CopyOfAsync(candidate.Endpoint).ConfigureAwait(false);
                if (await IsForUsersAsync(access.Kind, copy, candidate.Values).ConfigureAwait(false)
                    && !await HasKeyAsync(httpContext, access.Kind).ConfigureAwait(false))
                {
                    candidates.ReplaceEndpoint(i, copy.Endpoint, candidate.Values);
                }
            }
        }
    }

    /// <summary>Whether the application decides about the callers of a route who have no API key.</summary>
    private async ValueTask<bool> IsForUsersAsync(
        RouteKind kind, ApplicationEndpoint copy, RouteValueDictionary? values)
    {
        var servesUsers = ring.HasNoKeys || copy.SignIn is not null;
        if (kind == RouteKind.Locks)
        {
            return servesUsers;
        }

        var hasLogin = !ring.HasNoKeys || copy.SignIn is not null;
        return copy.HasPolicy && kind switch
        {
            RouteKind.Refusal => servesUsers,
            RouteKind.KeyLogin => ring.HasNoKeys,
            RouteKind.Probe => options.Value.AuthorizeHealthProbes,
            _ when hasLogin && LoginFiles.Contains(values?["path"] as string) => false,
            _ => servesUsers || await HasApplicationSchemeAsync().ConfigureAwait(false),
        };
    }

    /// <summary>Whether a request has an API key or a session of one. On a route with an access rule, an unknown key
    /// counts too, so that its caller is told what is wrong.</summary>
    private async ValueTask<bool> HasKeyAsync(HttpContext http, RouteKind kind) =>
        !ring.HasNoKeys
        && ((kind == RouteKind.Locks && ApiKeyHandler.HasKeyHeader(http.Request))
            || await ApiKeyHandler.FindCallerAsync(http).ConfigureAwait(false) is not null);

    /// <summary>Whether the application can have users. If not, its policies are only about API keys.</summary>
    private async Task<bool> HasApplicationSchemeAsync() =>
        (await schemes.GetAllSchemesAsync().ConfigureAwait(false))
            .Any(static scheme => AuthSchemes.IsOfApplication(scheme.Name));
}
