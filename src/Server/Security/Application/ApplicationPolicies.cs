using System.Runtime.CompilerServices;
using LockActors.Wire;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Authorization.Policy;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Server.Security;

/// <summary>Finds and evaluates the policies that the application has for the lock server's endpoints.</summary>
internal sealed class ApplicationPolicies(IAuthorizationPolicyProvider provider)
{
    /// <summary>The copy of each mapped endpoint. The authorization middleware keeps every endpoint that it has seen,
    /// unless the provider forbids caching.</summary>
    private readonly ConditionalWeakTable<Endpoint, ApplicationEndpoint> _copies = [];

    /// <summary>Returns the application's copy of one of the lock server's endpoints.</summary>
    public async ValueTask<ApplicationEndpoint> CopyOfAsync(Endpoint endpoint)
    {
        var copy = endpoint.Metadata.GetMetadata<ApplicationEndpoint>();
        if (copy is not null || _copies.TryGetValue(endpoint, out copy))
        {
            return copy;
        }

        copy = new((RouteEndpoint)endpoint, await provider.GetFallbackPolicyAsync().ConfigureAwait(false));
        return provider.AllowsCachingPolicies ? _copies.GetOrAdd(endpoint, copy) : copy;
    }

    /// <summary>Whether the application's policies for a request's endpoint admit its user.</summary>
    public async Task<bool> AdmitsAsync(HttpContext http)
    {
        var copy = await CopyOfAsync(http.GetEndpoint()!).ConfigureAwait(false);
        return copy.AllowsAnonymous
            || await IsMetAsync(http, await CombineAsync(copy).ConfigureAwait(false)).ConfigureAwait(false);
    }

    /// <summary>Whether the application has put a policy on a request's endpoint that names no authentication scheme,
    /// and therefore judges <see cref="HttpContext.User"/>. A fallback policy does not count.</summary>
    public async ValueTask<bool> JudgesDefaultUserAsync(HttpContext http)
    {
        var endpoint = http.GetEndpoint();
        return RouteAccess.Of(endpoint)?.Rule is not null
            && await CopyOfAsync(endpoint!).ConfigureAwait(false) is { HasPolicy: true, UsesFallback: false } copy
            && (await CombineAsync(copy).ConfigureAwait(false)).AuthenticationSchemes.Count == 0;
    }

    /// <summary>Returns the highest role whose policy admits the user of a request who may read.</summary>
    public async Task<ApiRole> RoleOfAsync(HttpContext http, SignInPolicies policies)
    {
        foreach (var role in new[] { ApiRole.Admin, ApiRole.Lock })
        {
            if (policies.For(role) is { } name
                && await provider.GetPolicyAsync(name).ConfigureAwait(false) is { } policy
                && await IsMetAsync(http, policy).ConfigureAwait(false))
            {
                return role;
            }
        }

        return ApiRole.Read;
    }

    private static async Task<bool> IsMetAsync(HttpContext http, AuthorizationPolicy policy)
    {
        var evaluator = http.RequestServices.GetRequiredService<IPolicyEvaluator>();
        var user = http.User;
        var authenticated = await evaluator.AuthenticateAsync(policy, http).ConfigureAwait(false);
        var result = await evaluator.AuthorizeAsync(policy, authenticated, http, http).ConfigureAwait(false);

        // The evaluator replaces the user with that of the policy's schemes.
        http.User = user;
        return result.Succeeded;
    }

    private async Task<AuthorizationPolicy> CombineAsync(ApplicationEndpoint copy)
    {
        var metadata = copy.Endpoint.Metadata;
        var policy = await AuthorizationPolicy.CombineAsync(
            provider, metadata.GetOrderedMetadata<IAuthorizeData>(), metadata.GetOrderedMetadata<AuthorizationPolicy>())
            .ConfigureAwait(false);
        var more = metadata.OfType<IAuthorizationRequirementData>().SelectMany(static data => data.GetRequirements());
        return new AuthorizationPolicyBuilder(policy!).AddRequirements([.. more]).Build();
    }
}
