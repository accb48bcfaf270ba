using LockActors.Server.Requests;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace LockActors.Server.Security;

/// <summary>Authenticates requests by API key or session, and challenges requests that have neither.</summary>
/// <remarks>It does not derive from ASP.NET Core's base class, which would log up to five lines for each rejection
/// without naming the caller, and create options, events and a logger for each request.</remarks>
internal sealed class ApiKeyHandler(ILogger<ApiKeyHandler> log, KeyRing ring, IOptions<LockServerOptions> server)
    : IAuthenticationHandler
{
    public const string LoginPath = "/login";
    private const string Mark = "Bearer ";
    private const string Missing = "This request needs an API key: send Authorization: Bearer KEY.";
    private const string Malformed = "The Authorization header must be 'Bearer KEY', once.";
    private const string Unknown = "The API key is invalid.";

    private HttpContext _context = null!;
    private bool _takesSessions;
    private Task<AuthenticateResult>? _result;

    private HttpRequest Request => _context.Request;

    private HttpResponse Response => _context.Response;

    public Task InitializeAsync(AuthenticationScheme scheme, HttpContext context)
    {
        _context = context;
        _takesSessions = scheme.Name == AuthSchemes.Any;
        return Task.CompletedTask;
    }

    public Task<AuthenticateResult> AuthenticateAsync() =>
        HasSession() ? _context.AuthenticateAsync(AuthSchemes.Session) : _result ??= Task.FromResult(Authenticate());

    public Task ChallengeAsync(AuthenticationProperties? properties)
    {
        if (ring.HasNoKeys)
        {
            // No key would help, so none is asked for.
            return Response.WriteProblemAsync(
                new ApiError(StatusCodes.Status403Forbidden, LoopbackCallerCheck.WhyNot(_context) ?? Missing));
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

    /// <summary>Writes the reason for which <see cref="AccessHandler"/> denied access.</summary>
    public Task ForbidAsync(AuthenticationProperties? properties)
    {
        var why = _context.Features.Get<AccessFailure>();
        return Response.WriteProblemAsync(new ApiError(
            StatusCodes.Status403Forbidden, why?.Message ?? "The application does not allow this.", why?.Field));
    }

    /// <summary>Whether the request is authenticated by its session cookie. An Authorization header takes precedence
    /// over cookies. A server without API keys ignores both.</summary>
    private bool HasSession() => _takesSessions && !ring.HasNoKeys
        && Request.Headers.Authorization.Count == 0
        && Request.Cookies.ContainsKey(SecuritySetup.CookieName);

    private AuthenticateResult Authenticate()
    {
        if (ring.HasNoKeys)
        {
            return server.Value.Open || LoopbackCallerCheck.WhyNot(_context) is not { } why
                ? Success(ring.Anyone)
                : AuthenticateResult.Fail(why);
        }

        var headers = Request.Headers.Authorization;
        if (headers.Count == 0)
        {
            return AuthenticateResult.NoResult();
        }

        var header = headers.Count == 1 ? headers[0]! : "";
        if (!header.StartsWith(Mark, StringComparison.OrdinalIgnoreCase))
        {
            return AuthenticateResult.Fail(Malformed);
        }

        return ring.Find(header[Mark.Length..].Trim()) is { } known ? Success(known) : AuthenticateResult.Fail(Unknown);
    }

    private AuthenticateResult Success(System.Security.Claims.ClaimsPrincipal principal) =>
        AuthenticateResult.Success(new AuthenticationTicket(principal, AuthSchemes.Any));

    private bool AsksForAPage() => HttpMethods.IsGet(Request.Method)
        && !ServerPathPrefix.RestOf(_context).StartsWithSegments("/v1", StringComparison.Ordinal)
        && Request.Headers.Authorization.Count == 0
        && LoginPage.IsFor(Request);
}
