using LockActors.Server.Requests;
using LockActors.Wire;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace LockActors.Server.Security;

/// <summary>Authenticates requests by API key or session, and answers refused requests. If the application's policies
/// decide about a request, it asks the application's schemes instead.</summary>
/// <remarks>It does not derive from ASP.NET Core's base class, which would log up to five lines for each rejection
/// without naming the caller, and create options, events and a logger for each request.</remarks>
internal sealed class ApiKeyHandler(
    ILogger<ApiKeyHandler> log,
    KeyRing ring,
    IOptions<LockServerOptions> server,
    AccessCheck check,
    ApplicationRefusal application) : IAuthenticationHandler
{
    public const string LoginPath = "/login";
    private const string Mark = "Bearer ";
    private const string Missing = "This request needs an API key: send Authorization: Bearer KEY.";
    private const string Malformed = "The Authorization header must be 'Bearer KEY', once.";
    private const string Unknown = "The API key is invalid.";

    private HttpContext _context = null!;

    /// <summary>Whether this is the scheme of the lock server's endpoints, and not the one only for API keys.</summary>
    private bool _isOfLockServer;

    /// <summary>Whether a call to the application's schemes is under way, which may forward it back here.</summary>
    private bool _isAskingApplication;

    private Task<AuthenticateResult>? _result;

    private HttpRequest Request => _context.Request;

    private HttpResponse Response => _context.Response;

    /// <summary>Returns the caller of a request by its API key or session, or the anonymous caller that a server
    /// without keys serves. Otherwise returns null. It does not change the request's user.</summary>
    public static async ValueTask<CallerIdentity?> FindCallerAsync(HttpContext context)
    {
        var handler = await HandlerOfAsync(context, AuthSchemes.Any).ConfigureAwait(false);
        return CallerOf(await ((ApiKeyHandler)handler!).AuthenticateCallerAsync().ConfigureAwait(false));
    }

    /// <summary>Returns the request's bearer token; null unless it has exactly one.</summary>
    public static string? BearerOf(HttpRequest request) =>
        request.Headers.Authorization is [{ } header] && header.StartsWith(Mark, StringComparison.OrdinalIgnoreCase)
            ? header[Mark.Length..].Trim()
            : null;

    /// <summary>Whether the request's bearer token has the format of an API key, known or not.</summary>
    public static bool HasKeyHeader(HttpRequest request) => BearerOf(request) is { } key && ApiKeyEntry.IsSecret(key);

    public Task InitializeAsync(AuthenticationScheme scheme, HttpContext context)
    {
        _context = context;
        _isOfLockServer = scheme.Name == AuthSchemes.Any;
        return Task.CompletedTask;
    }

    public async Task<AuthenticateResult> AuthenticateAsync()
    {
        var result = await AuthenticateCallerAsync().ConfigureAwait(false);
        var caller = CallerOf(result);
        if (IsLeftToApplication(caller))
        {
            return await AskApplicationAsync().ConfigureAwait(false);
        }

        return caller switch
        {
            // The anonymous caller is not authenticated, so that it satisfies no policy of the application.
            { HasApiKey: false } => AuthenticateResult.NoResult(),
            not null when _isOfLockServer =>
                await ApplicationAuthentication.WithUserAsync(_context, result).ConfigureAwait(false),
            _ => result,
        };
    }

    public Task ChallengeAsync(AuthenticationProperties? properties) => RefuseAsync();

    public Task ForbidAsync(AuthenticationProperties? properties) => RefuseAsync();

    private static Task<IAuthenticationHandler?> HandlerOfAsync(HttpContext context, string scheme) =>
        context.RequestServices.GetRequiredService<IAuthenticationHandlerProvider>().GetHandlerAsync(context, scheme);

    private static CallerIdentity? CallerOf(AuthenticateResult result) =>
        result.Principal is { } principal ? CallerIdentity.Of(principal) : null;

    private bool IsLeftToApplication(CallerIdentity? caller) =>
        _isOfLockServer && !_isAskingApplication && check.IsLeftToApplication(_context, caller);

    private async Task<AuthenticateResult> AskApplicationAsync()
    {
        _isAskingApplication = true;
        var user = await ApplicationAuthentication.OfUserAsync(_context).ConfigureAwait(false);
        _isAskingApplication = false;
        return user;
    }

    /// <summary>Whether the request has an Authorization header by which the application may have signed its user in.
    /// </summary>
    private async ValueTask<bool> IsOfApplicationsUserAsync()
    {
        if (Request.Headers.Authorization.Count == 0 || !IsLeftToApplication(caller: null))
        {
            return false;
        }

        var before = _context.User;
        var user = await AskApplicationAsync().ConfigureAwait(false);
        _context.User = before;
        return user.Succeeded && ApplicationUser.IsSignedIn(user.Principal);
    }

    /// <summary>Writes why a request is refused. Whether the middleware challenges or forbids does not tell, because it
    /// also counts the users of a policy's other schemes.</summary>
    private async Task RefuseAsync()
    {
        if (Response.HasStarted)
        {
            // An earlier scheme of the policy has answered.
            return;
        }

        var caller = CallerOf(await AuthenticateCallerAsync().ConfigureAwait(false));
        var why = _context.Features.Get<AccessDenial>();
        if (why is null && IsLeftToApplication(caller))
        {
            _isAskingApplication = true;
            await application.WriteAsync(_context).ConfigureAwait(false);
            _isAskingApplication = false;
            return;
        }

        ApplicationRefusal.DropRedirect(Response);
        await (why is null && caller is null
            ? AskForKeyAsync()
            : Response.WriteProblemAsync(new ApiError(
                StatusCodes.Status403Forbidden, why?.Detail ?? "The application does not allow this.", why?.Field)))
            .ConfigureAwait(false);
    }

    private Task AskForKeyAsync()
    {
        if (ring.HasNoKeys)
        {
            // No key would help, so none is asked for.
            var refusal = new ApiError(StatusCodes.Status403Forbidden, LoopbackCallerCheck.WhyNot(_context) ?? Missing);
            return AsksForAPage()
                ? LoginPage.WriteRefusalAsync(_context, refusal)
                : Response.WriteProblemAsync(refusal);
        }

        if (AsksForAPage())
        {
            // The return URL is relative to the login page, which is in the server's root folder.
            var back = $".{ServerPathPrefix.RestOf(_context).ToUriComponent()}{Request.QueryString}";
            SecurityHeaders.Add(_context);
            Response.Redirect(
                $"{ServerPathPrefix.RelativeRootOf(_context)}{LoginPath[1..]}?returnUrl={Uri.EscapeDataString(back)}");
            return Task.CompletedTask;
        }

        var failure = Authenticate().Failure?.Message;
        if (failure == Unknown)
        {
            log.KeyRefused(_context.Connection.RemoteIpAddress);
        }

        Response.Headers.WWWAuthenticate =
            failure == Unknown ? "Bearer realm=\"LockActors\", error=\"invalid_token\"" : "Bearer realm=\"LockActors\"";
        return Response.WriteProblemAsync(
            new ApiError(StatusCodes.Status401Unauthorized, failure ?? Missing, "Authorization"));
    }

    private Task<AuthenticateResult> AuthenticateCallerAsync() => _result ??= AuthenticateOnceAsync();

    private async Task<AuthenticateResult> AuthenticateOnceAsync()
    {
        // The session's handler is called directly, so that no claims transformation replaces the caller's identity.
        var result = HasSession() && !await IsOfApplicationsUserAsync().ConfigureAwait(false)
            ? await (await HandlerOfAsync(_context, AuthSchemes.Session).ConfigureAwait(false))!.AuthenticateAsync()
                .ConfigureAwait(false)
            : Authenticate();
        if (_isOfLockServer)
        {
            // The rate limiter needs to know an anonymous caller too.
            _context.Features.Set(CallerOf(result));
        }

        return result;
    }

    /// <summary>Whether the request is authenticated by its session cookie. A bearer token takes precedence
    /// over cookies. A server without API keys ignores both.</summary>
    private bool HasSession() =>
        _isOfLockServer && !ring.HasNoKeys && !SendsToken() && Request.Cookies.ContainsKey(SecuritySetup.CookieName);

    private AuthenticateResult Authenticate()
    {
        if (ring.HasNoKeys)
        {
            return server.Value.Open || LoopbackCallerCheck.WhyNot(_context) is not { } why
                ? Success(CallerIdentity.Anyone)
                : AuthenticateResult.Fail(why);
        }

        if (Request.Headers.Authorization.Count == 0)
        {
            return AuthenticateResult.NoResult();
        }

        if (BearerOf(Request) is not { } secret)
        {
            return AuthenticateResult.Fail(Malformed);
        }

        return ring.Find(secret) is { } known ? Success(known) : AuthenticateResult.Fail(Unknown);
    }

    private AuthenticateResult Success(ApiKeyEntry caller)
    {
        var user = CallerIdentity.PrincipalOf(caller);
        if (server.Value.KeysHaveUserIds && CallerIdentity.Of(user) is { HasApiKey: true } key)
        {
            key.AddUserId();
        }

        return AuthenticateResult.Success(new AuthenticationTicket(user, AuthSchemes.Any));
    }

    private bool AsksForAPage() => HttpMethods.IsGet(Request.Method)
        && !ServerPathPrefix.RestOf(_context).StartsWithSegments("/v1", StringComparison.Ordinal)
        && !SendsToken()
        && LoginPage.IsFor(Request);

    /// <summary>Whether the request has a bearer token. Any other Authorization header is meant for the application's
    /// own login or for a gateway, such as the password that a browser repeats in every request.</summary>
    private bool SendsToken() => Request.Headers.Authorization.Any(
        static header => header?.StartsWith(Mark.TrimEnd(), StringComparison.OrdinalIgnoreCase) == true);
}
