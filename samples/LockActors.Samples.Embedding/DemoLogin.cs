using System.Security.Claims;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Authentication.Cookies;

namespace LockActors.Samples.Embedding;

/// <summary>Stands for an application's real login. The user <c>ann</c> is an operator, and any other name is not. All
/// users have the password that is printed at startup.</summary>
internal static class DemoLogin
{
    public const string Operator = "operator";

    private const string Form = """
        <!doctype html>
        <title>The shop: sign in</title>
        <form method="post">
          <label>Name <input name="name" required></label>
          <label>Password <input name="password" type="password" required></label>
          <button>Sign in</button>
        </form>
        """;

    public static void MapDemoLogin(this WebApplication app)
    {
        var password = RandomNumberGenerator.GetHexString(20, lowercase: true);
        Console.WriteLine($"Sign in as ann, who is an operator, or under any other name. The password is {password}");
        app.MapGet(CookieAuthenticationDefaults.LoginPath, static () => Results.Content(Form, "text/html"));
        app.MapPost(CookieAuthenticationDefaults.LoginPath, async (HttpRequest request) =>
        {
            var form = await request.ReadFormAsync();
            var home = request.Query.ContainsKey(CookieAuthenticationDefaults.ReturnUrlParameter) ? null : "/";
            return form["password"] == password
                ? Results.SignIn(UserOf(form["name"].ToString()), new() { RedirectUri = home })
                : Results.Unauthorized();
        });
    }

    private static ClaimsPrincipal UserOf(string name)
    {
        var identity = new ClaimsIdentity([new Claim(ClaimTypes.Name, name)], "password");
        if (name == "ann")
        {
            identity.AddClaim(new Claim(ClaimTypes.Role, Operator));
        }

        return new ClaimsPrincipal(identity);
    }
}
