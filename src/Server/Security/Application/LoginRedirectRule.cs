using LockActors.Server.Requests;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;

namespace LockActors.Server.Security;

/// <summary>Decides which refusals redirect to the application's login: those of the dashboard's page do, and all
/// others get 401 or 403. It is a requirement that always succeeds, so that it sees the outcome of the application's
/// policies.</summary>
/// <remarks><c>DisableCookieRedirect()</c> is not enough, because OpenID Connect and OAuth ignore it.</remarks>
internal sealed class LoginRedirectRule : AuthorizationHandler<LoginRedirectRule>, IAuthorizationRequirement
{
    public const string PolicyName = "LockActors.LoginRedirect";

    /// <summary>The file that moves a link's fragment into <see cref="FragmentParameter"/>. Browsers do not send the
    /// fragment, so the login could not return to it.</summary>
    public const string SignInPage = "sign-in.html";

    private const string FragmentParameter = "at";

    public static void AddPolicy(AuthorizationOptions options) =>
        options.AddPolicy(PolicyName, static policy => policy.AddRequirements(new LoginRedirectRule()));

    protected override Task HandleRequirementAsync(AuthorizationHandlerContext context, LoginRedirectRule requirement)
    {
        if (context.Resource is HttpContext { Response.HasStarted: false } http)
        {
            http.Response.OnStarting(static outcome => Adjust((AuthorizationHandlerContext)outcome), context);
        }

        context.Succeed(requirement);
        return Task.CompletedTask;
    }

    private static Task Adjust(AuthorizationHandlerContext outcome)
    {
        var http = (HttpContext)outcome.Resource!;
        if (outcome.HasSucceeded || http.Response.Headers.Location.Count == 0)
        {
            return Task.CompletedTask;
        }

        var isSignedIn = ApplicationUser.IdentitiesOf(outcome.User).Any();
        if (!AsksForThePage(http))
        {
            DropRedirect(http.Response);
            http.Response.StatusCode = isSignedIn ? StatusCodes.Status403Forbidden : StatusCodes.Status401Unauthorized;
        }
        else if (!isSignedIn && MayHaveAFragment(http))
        {
            DropRedirect(http.Response);
            http.Response.Redirect($"{ServerPathPrefix.RelativeRootOf(http)}app/{SignInPage}");
        }
        else
        {
            // If a policy has several schemes, a later one may have overwritten the status of the redirect.
            http.Response.StatusCode = StatusCodes.Status302Found;
        }

        return Task.CompletedTask;
    }

    private static bool AsksForThePage(HttpContext http) =>
        AccessCheck.IsSafe(http.Request.Method) && ServerPathPrefix.RestOf(http).Value is null or "" or "/";

    private static bool MayHaveAFragment(HttpContext http) =>
        ApplicationEndpoint.Of(http)?.SignIn is not null
        && http.Request.Headers["Sec-Fetch-Dest"] == "document"
        && !http.Request.Query.ContainsKey(FragmentParameter);

    private static void DropRedirect(HttpResponse response)
    {
        response.Headers.Location = default;

        // Each challenge of OpenID Connect sets cookies with new names, which would pile up while the dashboard polls.
        response.Headers.SetCookie = default;
    }
}
