using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Http;

namespace LockActors.Server.Security;

/// <summary>Checks access inside an endpoint, for the routes that the authorization middleware lets every caller pass.
/// </summary>
internal sealed class AccessGate(AccessCheck check)
{
    /// <summary>Enforces a route's rule if the middleware has skipped it, as it does after the application has called
    /// <c>AllowAnonymous()</c>.</summary>
    public RequestDelegate Guard(AccessRule rule, RequestDelegate handle) => http =>
        http.Features.Get<Admission>()?.Rule == rule
            ? handle(http)
            : RunIfAsync(check.AdmitAsync(http, rule), http, handle);

    /// <summary>Enforces the application's policies for a route that needs no API key. Any valid key passes.</summary>
    public static RequestDelegate GuardWithoutKey(Func<HttpContext, bool>? isPublic, RequestDelegate handle) => http =>
        isPublic?.Invoke(http) == true ? handle(http) : RunIfAsync(HasKeyOrPassesAsync(http), http, handle);

    private static async Task RunIfAsync(ValueTask<bool> isAdmitted, HttpContext http, RequestDelegate handle) =>
        await (await isAdmitted.ConfigureAwait(false) ? handle(http) : http.ChallengeAsync(AuthSchemes.Any))
            .ConfigureAwait(false);

    private static async ValueTask<bool> HasKeyOrPassesAsync(HttpContext http) =>
        await ApplicationPolicies.FindAsync(http).ConfigureAwait(false) is not { Deferred: { } policy }
        || await ApiKeyHandler.FindCallerAsync(http).ConfigureAwait(false) is { HasApiKey: true }
        || await ApplicationPolicies.EvaluateAsync(http, policy).ConfigureAwait(false);
}
