using Microsoft.AspNetCore.Authorization;

namespace LockActors.Server.Security;

/// <summary>The application's policies for one of the lock server's endpoints.</summary>
/// <param name="InMiddleware">The policy that the authorization middleware evaluates beside the lock server's own: that
/// of the group.</param>
/// <param name="Deferred">The policy that the lock server evaluates, and only for callers without an API key: the
/// fallback policy, or one of <see cref="SignInPolicies"/>. On a route that needs no key, it includes the group's.
/// </param>
internal sealed record EndpointPolicies(AuthorizationPolicy? InMiddleware, AuthorizationPolicy? Deferred)
{
    public static readonly EndpointPolicies None = new(null, null);

    /// <summary>Whether no policy names an authentication scheme, so that they judge the default scheme's user.
    /// </summary>
    public bool NamesNoScheme => SchemesOf(InMiddleware).Count + SchemesOf(Deferred).Count == 0;

    /// <summary>The schemes that the middleware neither authenticates nor challenges, because only the deferred policy
    /// names them.</summary>
    public IEnumerable<string> DeferredSchemes =>
        SchemesOf(Deferred) is { Count: > 0 } named ? named.Except(SchemesOf(InMiddleware)) : [];

    private static IReadOnlyList<string> SchemesOf(AuthorizationPolicy? policy) => policy?.AuthenticationSchemes ?? [];
}
