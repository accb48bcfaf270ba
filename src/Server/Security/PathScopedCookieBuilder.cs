using LockActors.Server.Requests;
using Microsoft.AspNetCore.Http;

namespace LockActors.Server.Security;

/// <summary>Builds cookies that are limited to the lock server's path, so that browsers do not send them to the rest of
/// the application.</summary>
internal sealed class PathScopedCookieBuilder : CookieBuilder
{
    public PathScopedCookieBuilder()
    {
        SameSite = SameSiteMode.Strict;
        SecurePolicy = CookieSecurePolicy.SameAsRequest;
        IsEssential = true;
    }

    public override CookieOptions Build(HttpContext context, DateTimeOffset expiresFrom)
    {
        var cookie = base.Build(context, expiresFrom);
        cookie.Path = ServerPathPrefix.CookiePathOf(context);
        return cookie;
    }
}
