using LockActors.Server.Requests;
using Microsoft.AspNetCore.Http;

namespace LockActors.Server.Security;

/// <summary>Checks a request against its API key's role and prefixes, and against its origin if it comes from a
/// browser.</summary>
internal sealed class AccessCheck(CsrfProtection csrf, OriginPolicy origins)
{
    public const string ForeignKey = "The API key does not allow this lock: it is outside the prefixes of the key.";

    public static bool IsSafe(string method) => HttpMethods.IsGet(method) || HttpMethods.IsHead(method);

    public async ValueTask<AccessDenial?> FindDenialAsync(HttpContext http, CallerIdentity caller, AccessRule access)
    {
        if (caller.Entry.Role < access.Role)
        {
            return new(
                $"This requires the role {access.RoleName}; the API key has {AccessRule.NameOf(caller.Entry.Role)}.",
                "Authorization");
        }

        if (access.OfAllLocks && !caller.Entry.Prefixes.IsEmpty)
        {
            return new("This shows all locks; the API key is limited to some prefixes.", "Authorization");
        }

        var isSafe = IsSafe(http.Request.Method);
        if (KeyMaskingRequestFeature.KeyOf(http) is { Error: null } raw
            && !caller.Entry.Covers(raw.Key)
            && !(isSafe && KeyMaskingRequestFeature.IsHealthProbe(http)))
        {
            return new(ForeignKey, "key");
        }

        if (isSafe)
        {
            return null;
        }

        if (!origins.Allow(http.Request))
        {
            return new(OriginPolicy.WhyNot(http.Request), "Origin");
        }

        return caller.Session is null || await csrf.IsValidAsync(http).ConfigureAwait(false)
            ? null
            : new($"The header {CsrfProtection.HeaderName} must repeat the cookie {CsrfProtection.CookieName}.",
                CsrfProtection.HeaderName);
    }
}
