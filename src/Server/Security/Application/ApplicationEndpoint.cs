using LockActors.Wire;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace LockActors.Server.Security;

/// <summary>A copy of a lock server's endpoint that has only the application's authorization metadata. The
/// authorization middleware therefore judges the application's own user on it, as on any other endpoint.</summary>
internal sealed class ApplicationEndpoint
{
    /// <param name="fallback">The application's fallback policy.</param>
    public ApplicationEndpoint(RouteEndpoint mapped, AuthorizationPolicy? fallback)
    {
        var access = RouteAccess.Of(mapped)!;
        var metadata = mapped.Metadata.Where(item => !ReferenceEquals(item, access.Attribute)).ToList();
        SignIn = mapped.Metadata.GetMetadata<SignInPolicies>();
        if (SignIn is not null)
        {
            // An outer group must not switch off the policies that the application has named for these endpoints.
            metadata.RemoveAll(static item => item is IAllowAnonymous);
            metadata.Add(new AuthorizeAttribute(SignIn.For(access.Rule?.Role ?? ApiRole.Read) ?? SignIn.Read));
        }

        UsesFallback = fallback is not null && !metadata.Exists(IsPolicy);
        if (UsesFallback)
        {
            // The middleware applies it by itself only to an endpoint without any policy, and one is added below.
            metadata.Add(fallback!);
        }

        HasPolicy = metadata.Exists(static item => IsPolicy(item) || item is IAuthorizationRequirementData);
        Endpoint = new RouteEndpoint(
            mapped.RequestDelegate!,
            mapped.RoutePattern,
            mapped.Order,
            new([new AuthorizeAttribute(LoginRedirectRule.PolicyName), .. metadata, this]),
            mapped.DisplayName);
    }

    public Endpoint Endpoint { get; }

    /// <summary>The policies that give the application's users their roles; null if it has named none.</summary>
    public SignInPolicies? SignIn { get; }

    /// <summary>Whether the application has any policy for the endpoint.</summary>
    public bool HasPolicy { get; }

    /// <summary>Whether that is its fallback policy.</summary>
    public bool UsesFallback { get; }

    /// <summary>Whether the application has exempted the endpoint from its policies.</summary>
    public bool AllowsAnonymous => Endpoint.Metadata.GetMetadata<IAllowAnonymous>() is not null;

    /// <summary>Returns the copy that serves a request; null if the mapped endpoint serves it.</summary>
    public static ApplicationEndpoint? Of(HttpContext http) =>
        http.GetEndpoint()?.Metadata.GetMetadata<ApplicationEndpoint>();

    private static bool IsPolicy(object item) => item is IAuthorizeData or AuthorizationPolicy;
}
