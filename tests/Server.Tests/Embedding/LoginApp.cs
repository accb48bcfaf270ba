using System.Net.Http.Json;
using System.Security.Claims;
using LockActors.Server.Tests.Dashboard;
using LockActors.TestKit;
using Microsoft.AspNetCore.Authentication.BearerToken;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace LockActors.Server.Tests.Embedding;

/// <summary>An application with its own login, by cookie or by bearer token, and a lock server at <c>/locks</c>.
/// </summary>
internal sealed class LoginApp : IAsyncDisposable
{
    public const string Cookies = "Cookies";
    public const string Tokens = "Tokens";
    public const string LoginPath = "/Account/Login";

    /// <summary>The lock that is held when the application has started.</summary>
    public const string HeldLock = "/locks/v1/locks/held";

    /// <summary>How long a cookie or a token is valid.</summary>
    public static readonly TimeSpan SignInTime = TimeSpan.FromHours(1);

    private EmbeddingApp _app = null!;
    private EndpointDataSource _endpoints = null!;

    /// <summary>The clock of the application, which decides when a sign-in expires.</summary>
    public ManualWallClock Clock { get; } = new();

    public LogLines Log { get; } = new(LogLevel.Information);

    public Uri Address => _app.Address;

    public ILockService Locks => _app.Locks;

    /// <summary>One request for each endpoint and method of the lock server.</summary>
    public IEnumerable<(string Method, string Path)> Routes =>
        from endpoint in _endpoints.Endpoints.OfType<RouteEndpoint>()
        let pattern = endpoint.RoutePattern.RawText!
        where pattern.StartsWith("/locks", StringComparison.Ordinal)
        from method in endpoint.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods ?? ["PUT"]
        select (method, pattern.Replace("{key}", "k").Replace("{**path}", "js/app.js").Replace("{**rest}", "k/-/-"));

    /// <summary>Starts the application. Its policies <c>reader</c>, <c>locker</c> and <c>admin</c> each require the
    /// role of that name, and accept both cookies and tokens.</summary>
    /// <param name="protect">Adds conventions to the lock server's endpoints.</param>
    public static async Task<LoginApp> StartAsync(
        Action<RouteGroupBuilder>? protect = null,
        Action<LockServerOptions>? server = null,
        Action<IServiceCollection>? services = null,
        string pathBase = "")
    {
        var app = new LoginApp();
        app._app = await EmbeddingApp.StartAsync(
            endpoints =>
            {
                app._endpoints = endpoints.ServiceProvider.GetRequiredService<EndpointDataSource>();
                var locks = endpoints.MapGroup("/locks").MapLockServer();
                protect?.Invoke(locks);
                MapLogin(endpoints);
            },
            all =>
            {
                all.AddSingleton<TimeProvider>(app.Clock).AddSingleton<ILoggerProvider>(app.Log);
                all.Configure<LockServerOptions>(static usual => usual.ReadyTimeout = TimeSpan.FromMinutes(1));
                all.Configure(server ?? (static _ => { }));
                AddLogin(all);
                services?.Invoke(all);
            },
            pathBase);
        await app.TakeAsync("held");
        return app;
    }

    public Task TakeAsync(LockKey key) => Locks.AcquireAsync(
        key, new LockRequest { Id = RequestId.New(), Holder = HolderName.Parse("worker"), Ttl = Taking.LongTtl })
        .AsTask();

    public async Task<bool> IsStillHeldAsync() => (await Locks.GetAsync("held")).State == LockState.Held;

    /// <summary>Signs a user in, and returns the header with which the user's requests authenticate.</summary>
    /// <param name="roles">The user's roles, separated by spaces.</param>
    public async Task<(string Name, string Value)> SignInAsync(string name, string roles = "", string scheme = Cookies)
    {
        using var form = new FormUrlEncodedContent(
            new Dictionary<string, string> { ["name"] = name, ["roles"] = roles, ["scheme"] = scheme });
        using var response = await _app.Http.PostAsync(LoginPath, form);
        return scheme == Cookies
            ? ("Cookie", response.Headers.GetValues("Set-Cookie").Single().Split(';')[0])
            : Bearer((await response.Content.ReadFromJsonAsync<AccessTokenResponse>())!.AccessToken);
    }

    public static (string Name, string Value) Bearer(string secret) => ("Authorization", $"Bearer {secret}");

    /// <summary>Sends a request, and returns as soon as the response has its headers.</summary>
    public async Task<HttpResponseMessage> SendAsync(
        string method, string path, HttpContent? body, params (string Name, string Value)[] headers)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), path) { Content = body };
        foreach (var (name, value) in headers)
        {
            request.Headers.TryAddWithoutValidation(name, value);
        }

        return await _app.Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
    }

    public async Task<int> StatusAsync(string method, string path, params (string Name, string Value)[] headers)
    {
        using var response = await SendAsync(method, path, null, headers);
        return (int)response.StatusCode;
    }

    public async Task<string> ReadAsync(string path, params (string Name, string Value)[] headers)
    {
        using var response = await SendAsync("GET", path, null, headers);
        return await response.Content.ReadAsStringAsync();
    }

    /// <summary>Requests every route, and returns each one as "METHOD path" with its status.</summary>
    public async Task<Dictionary<string, int>> StatusesAsync(params (string Name, string Value)[] headers)
    {
        var statuses = new Dictionary<string, int>();
        foreach (var (method, path) in Routes)
        {
            statuses[$"{method} {path}"] = await StatusAsync(method, path, headers);
        }

        return statuses;
    }

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    private static void AddLogin(IServiceCollection services)
    {
        services.AddAuthentication(Cookies)
            .AddCookie(static cookie =>
            {
                cookie.ExpireTimeSpan = SignInTime;
                cookie.SlidingExpiration = false;

                // Browsers accept a cookie for other sites only if it is secure, which they allow on loopback.
                cookie.Cookie.SameSite = SameSiteMode.None;
                cookie.Cookie.SecurePolicy = CookieSecurePolicy.Always;
            })
            .AddBearerToken(Tokens, static token => token.BearerTokenExpiration = SignInTime);
        foreach (var role in new[] { "reader", "locker", "admin" })
        {
            services.AddAuthorizationBuilder()
                .AddPolicy(role, policy => policy.AddAuthenticationSchemes(Cookies, Tokens).RequireRole(role));
        }
    }

    private static void MapLogin(IEndpointRouteBuilder endpoints)
    {
        // The form names its action, so that it drops the fragment, as the login of an identity provider does.
        endpoints.MapGet(LoginPath, static (HttpRequest request) => Results.Content(
            $"""
            <link rel="icon" href="data:,">
            <form method="post" action="{LoginPath}{request.QueryString}">
              <input name="name" aria-label="Name"><input name="roles" aria-label="Roles">
              <input name="scheme" type="hidden" value="{Cookies}"><button>Sign in</button>
            </form>
            """,
            "text/html")).AllowAnonymous();
        endpoints.MapPost(LoginPath, static async (HttpRequest request) =>
        {
            var form = await request.ReadFormAsync();
            var roles = form["roles"].ToString().Split(' ').Select(static role => new Claim(ClaimTypes.Role, role));
            var user = new ClaimsIdentity([new Claim(ClaimTypes.Name, form["name"]!), .. roles], "password");
            return Results.SignIn(new ClaimsPrincipal(user), authenticationScheme: form["scheme"]);
        }).AllowAnonymous();
    }
}
