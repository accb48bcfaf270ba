using LockActors.Wire;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Authorization.Policy;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Server.Security;

/// <summary>Finds and evaluates the policies that the application has for the lock server's endpoints.</summary>
/// <remarks>It resolves the authorization services for each request, as the application may have replaced them with
/// ones that depend on the request, or on the authorization handlers.</remarks>
internal static class ApplicationPolicies
{
    /// <summary>Returns the application's policies for a request; none if the endpoint is not the lock server's.
    /// </summary>
    public static async ValueTask<EndpointPolicies> FindAsync(HttpContext http)
    {
        if (http.GetEndpoint() is not { } endpoint || RouteAccess.Of(endpoint) is not { } access)
        {
            return EndpointPolicies.None;
        }

        var provider = http.RequestServices.GetRequiredService<IAuthorizationPolicyProvider>();
        var isExempt = access.AllowsAnonymous(endpoint);
        var ofGroup = isExempt ? null : await OfGroupAsync(provider, endpoint, access).ConfigureAwait(false);
        AuthorizationPolicy? deferred = null;
        if (SignInPolicies.Of(http) is { } signIn)
        {
            var name = signIn.For(access.Rule?.Role ?? ApiRole.Read) ?? signIn.Read;
            deferred = await GetAsync(provider, name).ConfigureAwait(false);
        }
        else if (!isExempt && !access.HasGroupPolicy(endpoint))
        {
            deferred = await provider.GetFallbackPolicyAsync().ConfigureAwait(false);
        }

        return access.Rule is null ? new(null, Combine(ofGroup, deferred)) : new(Combine(ofGroup), Combine(deferred));
    }

    /// <summary>Authenticates a request with a policy's schemes, which replaces its user, and evaluates the policy.
    /// </summary>
    public static async Task<bool> EvaluateAsync(HttpContext http, AuthorizationPolicy policy)
    {
        var evaluator = http.RequestServices.GetRequiredService<IPolicyEvaluator>();
        var authenticated = await evaluator.AuthenticateAsync(policy, http).ConfigureAwait(false);
        return (await evaluator.AuthorizeAsync(policy, authenticated, http, http).ConfigureAwait(false)).Succeeded;
    }

    /// <summary>Returns the highest role whose policy admits the user of a request who may read.</summary>
    public static async Task<ApiRole> RoleOfAsync(HttpContext http, SignInPolicies policies)
    {
        var provider = http.RequestServices.GetRequiredService<IAuthorizationPolicyProvider>();
        var reader = http.User;
        foreach (var role in new[] { ApiRole.Admin, ApiRole.Lock })
        {
            var hasRole = policies.For(role) is { } name
                && await EvaluateAsync(http, await GetAsync(provider, name).ConfigureAwait(false))
                    .ConfigureAwait(false);
            http.User = reader;
            if (hasRole)
            {
                return role;
            }
        }

        return ApiRole.Read;
    }

    private static async Task<AuthorizationPolicy> GetAsync(IAuthorizationPolicyProvider provider, string name) =>
        await provider.GetPolicyAsync(name).ConfigureAwait(false)
        ?? throw new InvalidOperationException($"The authorization policy '{name}' does not exist.");

    private static async ValueTask<AuthorizationPolicy?> OfGroupAsync(
        IAuthorizationPolicyProvider provider, Endpoint endpoint, RouteAccess access)
    {
        var named = access.HasGroupPolicy(endpoint)
            ? await AuthorizationPolicy.CombineAsync(
                provider,
                access.OfApplication<IAuthorizeData>(endpoint),
                access.OfApplication<AuthorizationPolicy>(endpoint)).ConfigureAwait(false)
            : null;
        var attributes = endpoint.Metadata.GetOrderedMetadata<IAuthorizationRequirementData>();
        return attributes.Count == 0
            ? named
            : Combine(named, new(attributes.SelectMany(static attribute => attribute.GetRequirements()), []));
    }

    /// <summary>Combines policies without the lock server's own rule, whose evaluation leads here. The standalone
    /// server's fallback policy has nothing else.</summary>
    private static AuthorizationPolicy? Combine(AuthorizationPolicy? first, AuthorizationPolicy? second = null)
    {
        var all = first is null || second is null ? first ?? second : AuthorizationPolicy.Combine(first, second);
        if (all is null || all.Requirements.All(IsOwn))
        {
            return null;
        }

        return all.Requirements.Any(IsOwn)
            ? new(all.Requirements.Where(static one => !IsOwn(one)), all.AuthenticationSchemes)
            : all;

        static bool IsOwn(IAuthorizationRequirement requirement) => requirement is AccessRule;
    }
}
