using System.Security.Claims;
using System.Text.Encodings.Web;
using LockActors.Server.Requests;
using LockActors.Wire;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Http;

namespace LockActors.Server.Security;

/// <summary>The login and logout endpoints for browser sessions.</summary>
internal sealed class LoginApi(KeyRing ring, SessionStore sessions, OriginPolicy origins, CsrfProtection csrf)
{
    private const int MaxFormBytes = 4096;

    /// <summary>The files of the dashboard that a browser needs before it has logged in.</summary>
    private static readonly string[] LoginFiles =
        ["favicon.svg", "js/login.js", ApplicationRefusal.SignInPage, "js/signIn.js"];

    /// <summary>Whether there are API keys to log in with.</summary>
    public bool TakesKeys => !ring.HasNoKeys;

    /// <summary>Whether a request asks for a file that a login of this server needs.</summary>
    public bool NeedsFile(HttpContext context) => (TakesKeys || SignInPolicies.Of(context) is not null)
        && LoginFiles.Contains(context.Request.RouteValues["path"] as string);

    public async Task PageAsync(HttpContext context)
    {
        if (ring.HasNoKeys)
        {
            context.Response.Redirect(ServerPathPrefix.RelativeRootOf(context));
            return;
        }

        if (context.Request.Path.Value is [.., '/'])
        {
            // The links of the page are relative.
            context.Response.Redirect(
                $"{ServerPathPrefix.RelativeRootOf(context)}{ApiKeyHandler.LoginPath[1..]}"
                + $"{context.Request.QueryString}");
            return;
        }

        var problem = await SessionStore.WhyAskedAgainAsync(context).ConfigureAwait(false);
        await WritePageAsync(
            context, StatusCodes.Status200OK, context.Request.Query["returnUrl"].ToString(), problem ?? "")
            .ConfigureAwait(false);
    }

    public async Task LoginAsync(HttpContext context)
    {
        var request = context.Request;
        if (!origins.Allow(request))
        {
            const int Status = StatusCodes.Status403Forbidden;
            var why = OriginPolicy.WhyNot(request);
            await (LoginPage.IsFor(request)
                ? WritePageAsync(context, Status, "", why)
                : context.Response.WriteProblemAsync(new ApiError(Status, why, "Origin"))).ConfigureAwait(false);
            return;
        }

        if (!request.HasFormContentType || request.ContentLength is null or > MaxFormBytes)
        {
            await context.Response.WriteProblemAsync(new ApiError(
                StatusCodes.Status415UnsupportedMediaType,
                $"A login must be a form of at most {MaxFormBytes} bytes with the field key.", "key"))
                .ConfigureAwait(false);
            return;
        }

        if (await ReadFormAsync(request).ConfigureAwait(false) is not { } form)
        {
            await context.Response.WriteProblemAsync(new ApiError(
                StatusCodes.Status400BadRequest, "The form cannot be read.", "key")).ConfigureAwait(false);
            return;
        }

        var returnUrl = form["returnUrl"].ToString();
        if (ring.HasNoKeys)
        {
            context.Response.Redirect(ServerPathPrefix.RelativeRootOf(context));
        }
        else if (sessions.Open(form["key"].ToString().Trim()) is { } principal)
        {
            await SignInAsync(context, principal, form.ContainsKey(LoginPage.Marker)).ConfigureAwait(false);
            context.User = principal;
            csrf.Issue(context);
            context.Response.Redirect(IsLocal(returnUrl) ? returnUrl : ServerPathPrefix.RelativeRootOf(context));
        }
        else
        {
            await WritePageAsync(
                context, StatusCodes.Status401Unauthorized, returnUrl, "This API key is invalid.")
                .ConfigureAwait(false);
        }
    }

    public async Task LogoutAsync(HttpContext context)
    {
        if (CallerIdentity.SessionOf(context) is { } session)
        {
            sessions.End(session);
            await context.SignOutAsync(AuthSchemes.Session).ConfigureAwait(false);
            CsrfProtection.Withdraw(context);
        }

        context.Response.StatusCode = StatusCodes.Status204NoContent;
    }

    /// <summary>Returns the caller's identity, so that the dashboard shows only permitted actions.</summary>
    public async Task WhoAsync(HttpContext context)
    {
        var hasSession = CallerIdentity.SessionOf(context) is not null;
        if (hasSession)
        {
            // Reissue the cookie, because a browser may drop it while the session cookie lives on.
            csrf.Issue(context);
        }

        var caller = Admission.CallerOf(context);
        var role = !CallerIdentity.IsApiKey(caller) && SignInPolicies.Of(context) is { } signIn
            ? await ApplicationPolicies.RoleOfAsync(context, signIn).ConfigureAwait(false)
            : caller.Role;
        await context.Response.WriteAsync(
            StatusCodes.Status200OK,
            new SessionAnswer
            {
                Name = Admission.CallerNameOf(context),
                Role = AccessRule.NameOf(role),
                Prefixes = caller.Prefixes,
                CanLogOut = hasSession,
            },
            WireJson.Default.SessionAnswer).ConfigureAwait(false);
    }

    public static Task StyleAsync(HttpContext context)
    {
        context.Response.ContentType = "text/css; charset=utf-8";
        return context.Response.WriteAsync(LoginPage.Style);
    }

    /// <summary>Whether a return URL is safe: a local path that browsers cannot mistake for another host, and that is
    /// valid in a header. A path that starts with <c>./</c> is relative to the login page.</summary>
    internal static bool IsLocal(string url) =>
        (url is "/" or ['.', '/', ..] || url is ['/', not ('/' or '\\'), ..])
        && url.All(static letter => char.IsAscii(letter) && !char.IsControl(letter));

    private static Task SignInAsync(HttpContext context, ClaimsPrincipal principal, bool isFromLoginPage)
    {
        context.Items.Remove(ServerPathPrefix.CookiePath);
        var path = ServerPathPrefix.CookiePathOf(context, isFromLoginPage);
        context.Items[ServerPathPrefix.CookiePath] = path;
        if (path != "/" && !ServerPathPrefix.Of(context).HasValue)
        {
            HostWideCookies.Delete(context);
        }

        return context.SignInAsync(
            AuthSchemes.Session, principal, new() { Items = { [ServerPathPrefix.CookiePath] = path } });
    }

    private static async ValueTask<IFormCollection?> ReadFormAsync(HttpRequest request)
    {
        try
        {
            return await request.ReadFormAsync(request.HttpContext.RequestAborted).ConfigureAwait(false);
        }
        catch (Exception error) when (error is InvalidDataException or IOException and not BadHttpRequestException)
        {
            return null;
        }
    }

    private static Task WritePageAsync(HttpContext context, int status, string returnUrl, string error)
    {
        // A browser that was sent here with a return URL has found no login in the application.
        var offersSignIn = SignInPolicies.Of(context) is not null && !context.Request.Query.ContainsKey("returnUrl");
        context.Response.StatusCode = status;
        context.Response.ContentType = "text/html; charset=utf-8";
        return context.Response.WriteAsync(LoginPage.Of(
            HtmlEncoder.Default.Encode(IsLocal(returnUrl) ? returnUrl : ServerPathPrefix.RelativeRootOf(context)),
            HtmlEncoder.Default.Encode(error),
            offersSignIn));
    }
}
