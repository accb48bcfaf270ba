using LockActors.Wire;
using Microsoft.AspNetCore.Http;

namespace LockActors.Server.Security;

/// <summary>The request feature which records that a caller has passed an <see cref="AccessRule"/>.</summary>
/// <param name="Caller">The permissions of the API key, of the application's user, or of an anonymous caller.</param>
internal sealed record Admission(AccessRule Rule, ApiKeyEntry Caller)
{
    /// <summary>Returns the admitted caller of a route with an access rule.</summary>
    public static ApiKeyEntry CallerOf(HttpContext http) => http.Features.Get<Admission>()?.Caller
        ?? throw new InvalidOperationException("This route has no access rule.");

    /// <summary>Returns the name of that caller: of its API key, or else of the application's user.</summary>
    public static string CallerNameOf(HttpContext http)
    {
        var caller = CallerOf(http);
        return CallerIdentity.IsApiKey(caller)
            ? caller.Name
            : ApplicationUser.NameOf(http.User) ?? CallerIdentity.Anyone.Name;
    }
}
