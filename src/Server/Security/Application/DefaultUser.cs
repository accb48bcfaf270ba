using System.Security.Claims;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features.Authentication;

namespace LockActors.Server.Security;

/// <summary>A request's user before authorization, which is also kept as a request feature. If a policy names a scheme,
/// as the lock server's do, the middleware drops the properties of a sign-in and the claims of an anonymous user.
/// </summary>
/// <param name="Result">The result of the default scheme; null if it has not authenticated the user.</param>
internal sealed record DefaultUser(ClaimsPrincipal User, AuthenticateResult? Result)
{
    public bool IsSignedIn => ApplicationUser.IsSignedIn(User);

    public DateTimeOffset? Expires => Result?.Properties?.ExpiresUtc;

    /// <summary>Returns the request's current user; null if there is nothing that a policy could judge.</summary>
    public static DefaultUser? Read(HttpContext http) =>
        http.Features.Get<IHttpAuthenticationFeature>()?.User is { } user
        && (ApplicationUser.IsSignedIn(user) || user.Claims.Any())
            ? new(user, http.Features.Get<IAuthenticateResultFeature>()?.AuthenticateResult)
            : null;

    public void Restore(HttpContext http)
    {
        http.User = User;
        if (Result is not null && http.Features.Get<IAuthenticateResultFeature>() is { } feature)
        {
            feature.AuthenticateResult = Result;
        }
    }
}
