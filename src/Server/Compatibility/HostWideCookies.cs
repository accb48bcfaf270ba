using Microsoft.AspNetCore.Http;

namespace LockActors.Server.Security;

/// <summary>The cookies that an earlier release set for the whole host. They would hide the ones that a login sets for
/// the path of the lock server.</summary>
internal static class HostWideCookies
{
    public static void Delete(HttpContext context)
    {
        string[] names = [SecuritySetup.CookieName, CsrfProtection.CookieName, CsrfProtection.PairName];
        foreach (var name in names.Where(context.Request.Cookies.ContainsKey))
        {
            context.Response.Cookies.Delete(name);
        }
    }
}
