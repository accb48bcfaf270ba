using LockActors.Server.Requests;
using LockActors.Wire;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Http;

namespace LockActors.Server.Security;

/// <summary>Enforces a route's <see cref="AccessRule"/> inside its endpoint, and tells the handler who is calling. No
/// convention of the application, such as <c>AllowAnonymous()</c>, can turn it off.</summary>
internal sealed class AccessGate(AccessCheck check, OriginPolicy origins)
{
    /// <summary>Returns the permissions of the caller that a route with an access rule has admitted.</summary>
    public static ApiKeyEntry CallerOf(HttpContext http) =>
        http.Features.Get<ApiKeyEntry>() ?? throw new InvalidOperationException("This route has no access rule.");

    /// <summary>Returns the name of that caller: of its API key, or else of the application's user.</summary>
    public static string CallerNameOf(HttpContext http)
    {
        var caller = CallerOf(http);
        return CallerIdentity.IsApiKey(caller)
            ? caller.Name
            : ApplicationUser.NameOf(http.User) ?? CallerIdentity.Anyone.Name;
    }

    public RequestDelegate Guard(AccessRule rule, RequestDelegate handle) => async http =>
    {
        var caller = ApplicationEndpoint.Of(http)?.SignIn is { } policies
            ? await AdmitUserAsync(http, rule, policies).ConfigureAwait(false)
            : await AdmitKeyAsync(http, rule).ConfigureAwait(false);
        if (caller is not null)
        {
            http.Features.Set(caller);
            await handle(http).ConfigureAwait(false);
        }
    };

    private static async ValueTask<ApiKeyEntry?> RefuseAsync(HttpContext http, AccessDenial denial)
    {
        await http.Response.WriteProblemAsync(new ApiError(StatusCodes.Status403Forbidden, denial.Detail, denial.Field))
            .ConfigureAwait(false);
        return null;
    }

    /// <summary>Admits a caller by its API key, or a caller that a server without keys serves. Returns null after
    /// writing a refusal.</summary>
    private async ValueTask<ApiKeyEntry?> AdmitKeyAsync(HttpContext http, AccessRule rule)
    {
        if (await ApiKeyHandler.FindCallerAsync(http).ConfigureAwait(false) is not { } caller)
        {
            await http.ChallengeAsync(AuthSchemes.Any).ConfigureAwait(false);
            return null;
        }

        return await check.FindDenialAsync(http, caller, rule).ConfigureAwait(false) is { } denial
            ? await RefuseAsync(http, denial).ConfigureAwait(false)
            : caller.Entry;
    }

    /// <summary>Admits a user who has passed the application's policy for this route in the authorization middleware.
    /// Returns null after writing a refusal.</summary>
    private ValueTask<ApiKeyEntry?> AdmitUserAsync(HttpContext http, AccessRule rule, SignInPolicies policies)
    {
        if (policies.For(rule.Role) is null)
        {
            return RefuseAsync(http, new(
                $"This requires an API key with the role {rule.RoleName}, because the application has given "
                + $"RequireLockAuthorization no {rule.RoleName}Policy.",
                "Authorization"));
        }

        return !AccessCheck.IsSafe(http.Request.Method) && origins.WhyNotForUser(http.Request) is { } why
            ? RefuseAsync(http, new(why, "Origin"))
            : new(ApiKeyIdentityComparer.EntryOfUser(ApplicationUser.IdOf(http.User), rule.Role));
    }
}
