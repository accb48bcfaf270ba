using Microsoft.AspNetCore.Authentication;

namespace LockActors.Server.Security;

/// <summary>The names of the authentication schemes.</summary>
internal static class AuthSchemes
{
    /// <summary>Accepts either a bearer key or a session.</summary>
    public const string Any = "LockActors";

    /// <summary><c>Authorization: Bearer KEY</c>, for application policies that name this scheme.</summary>
    public const string Bearer = "LockActors.Bearer";

    /// <summary>The cookie of a session.</summary>
    public const string Session = "LockActors.Session";

    public static bool IsOfApplication(string scheme) => scheme is not (Any or Bearer or Session);

    /// <summary>Preserves the application's default authentication scheme. ASP.NET Core uses an application's only
    /// scheme as its default. The lock server's schemes would break that, so the application's only scheme is set as
    /// the default explicitly.</summary>
    public static void KeepDefault(AuthenticationOptions options)
    {
        var others = options.Schemes.Where(static scheme => IsOfApplication(scheme.Name)).ToList();
        if (options.DefaultScheme is null && others is [var only])
        {
            options.DefaultScheme = only.Name;
        }
    }
}
