using LockActors.Server.Requests;
using LockActors.Wire;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;

namespace LockActors.Server.Security;

/// <summary>Authorizes a request by its API key's role and prefixes, and by its origin if it comes from a
/// browser.</summary>
internal sealed class AccessHandler(CsrfProtection csrf, OriginPolicy origins) : AuthorizationHandler<AccessRule>
{
    public const string ForeignKey = "The API key does not allow this lock: it is outside the prefixes of the key.";

    protected override async Task HandleRequirementAsync(AuthorizationHandlerContext context, AccessRule requirement)
    {
        if (context.Resource is not HttpContext http || CallerIdentity.Of(context.User) is not { } caller)
        {
            return;
        }

        if (await FindDenialAsync(http, caller, requirement).ConfigureAwait(false) is var (detail, field))
        {
            var failure = new AccessFailure(this, detail, field);
            http.Features.Set(failure);
            context.Fail(failure);
        }
        else
        {
            context.Succeed(requirement);
        }
    }

    private async ValueTask<(string Detail, string Field)?> FindDenialAsync(
        HttpContext http, CallerIdentity caller, AccessRule access)
    {
        if (caller.Entry.Role < access.Role)
        {
            return ($"This requires the role {Name(access.Role)}; the API key has {Name(caller.Entry.Role)}.",
                "Authorization");
        }

        if (access.OfAllLocks && !caller.Entry.Prefixes.IsEmpty)
        {
            return ("This shows all locks; the API key is limited to some prefixes.", "Authorization");
        }

        var isSafe = IsSafe(http.Request.Method);
        if (KeyMaskingRequestFeature.KeyOf(http) is { Error: null } raw
            && !caller.Entry.Covers(raw.Key)
            && !(isSafe && KeyMaskingRequestFeature.IsHealthProbe(http)))
        {
            return (ForeignKey, "key");
        }

        if (isSafe)
        {
            return null;
        }

        if (!origins.Allow(http.Request))
        {
            return (OriginPolicy.WhyNot(http.Request), "Origin");
        }

        return caller.Session is null || await csrf.IsValidAsync(http).ConfigureAwait(false)
            ? null
            : ($"The header {CsrfProtection.HeaderName} must repeat the cookie {CsrfProtection.CookieName}.",
                CsrfProtection.HeaderName);
    }

    private static bool IsSafe(string method) => HttpMethods.IsGet(method) || HttpMethods.IsHead(method);

    private static string Name(ApiRole role) => role.ToString().ToLowerInvariant();
}
