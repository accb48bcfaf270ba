using System.Security.Claims;
using LockActors.Server.Tests.Security;
using LockActors.TestKit;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace LockActors.Server.Tests.Embedding;

/// <summary>A policy that an application puts on the lock server judges the application's own user.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class ApplicationPolicyTests
{
    private const string Ready = "/locks/health/ready";

    private readonly Keys _keys = new();

    /// <summary>The ways in which an application protects the endpoints.</summary>
    public enum Policy
    {
        Default,
        Fallback,
        Scheme,
        Role,
        RoleAndScheme,
    }

    public static TheoryData<Policy> Policies { get; } = [.. Enum.GetValues<Policy>()];

    [Theory]
    [MemberData(nameof(Policies))]
    public async Task Stranger_IsRefused_OnEveryRouteButTheHealthProbes(Policy policy)
    {
        await using var app = await StartAsync(policy, static server => server.Open = true);

        var statuses = await app.StatusesAsync();

        Assert.Equal(
            [
                "GET /locks/ 302", "GET /locks/health/live 200", "GET /locks/health/ready 200", "HEAD /locks/ 302",
                "HEAD /locks/health/live 200", "HEAD /locks/health/ready 200",
            ],
            statuses.Where(static one => one.Value != 401).Select(static one => $"{one.Key} {one.Value}")
                .Order(StringComparer.Ordinal));
        Assert.Equal(401, await app.StatusAsync("DELETE", LoginApp.HeldLock));
        Assert.True(await app.IsStillHeldAsync());
    }

    [Theory]
    [MemberData(nameof(Policies))]
    public async Task Operator_GetsWhatAnOpenServerAnswers_AndRevokesByName(Policy policy)
    {
        await using var open = await LoginApp.StartAsync(server: static server => server.Open = true);
        await using var app = await StartAsync(policy, static server => server.Open = true);
        var ann = await app.SignInAsync("ann", "admin");

        Assert.Equal(await open.StatusesAsync(), await app.StatusesAsync(ann));
        Assert.Equal(200, await app.StatusAsync("DELETE", LoginApp.HeldLock, ann));
        Assert.Contains(app.Log.All, static line => line.Contains("ann asked over HTTP to revoke lock held"));
    }

    [Theory]
    [InlineData(Policy.Role)]
    [InlineData(Policy.RoleAndScheme)]
    public async Task UserWithoutTheRole_IsForbidden(Policy policy)
    {
        await using var app = await StartAsync(policy, static server => server.Open = true);

        var statuses = await app.StatusesAsync(await app.SignInAsync("bob", "reader"));

        Assert.Equal(403, statuses["DELETE /locks/v1/locks/k"]);
        Assert.All(
            statuses.Where(static one => one.Value != 403 && !one.Key.Contains("/health/")),
            static one => Assert.EndsWith(" /locks/", one.Key));
    }

    [Theory]
    [MemberData(nameof(Policies))]
    public async Task ServerThatIsNotOpen_NeedsBothASignInAndALocalCaller(Policy policy)
    {
        await using var app = await StartAsync(policy);
        var ann = await app.SignInAsync("ann", "admin");

        Assert.Equal(401, await app.StatusAsync("DELETE", LoginApp.HeldLock));
        Assert.Equal(403, await app.StatusAsync("DELETE", LoginApp.HeldLock, ann, ("X-Forwarded-For", "192.0.2.1")));
        Assert.Equal(200, await app.StatusAsync("DELETE", LoginApp.HeldLock, ann));
    }

    [Fact]
    public async Task PolicyThatNamesAScheme_IgnoresTheUserOfAnotherScheme()
    {
        await using var app = await LoginApp.StartAsync(
            static locks => locks.RequireAuthorization(
                static policy => policy.AddAuthenticationSchemes(LoginApp.Tokens).RequireAuthenticatedUser()),
            static server => server.Open = true);

        Assert.Equal(401, await app.StatusAsync("GET", LoginApp.HeldLock, await app.SignInAsync("ann")));
        Assert.Equal(
            200, await app.StatusAsync("GET", LoginApp.HeldLock, await app.SignInAsync("ann", "", LoginApp.Tokens)));
    }

    [Theory]
    [InlineData("LockActors")]
    [InlineData("LockActors.Bearer")]
    public async Task OwnEndpoint_ThatNamesOurScheme_RefusesACallerWithoutAKey(string scheme)
    {
        await using var app = await EmbeddingApp.StartAsync(endpoints =>
        {
            endpoints.MapGroup("/locks").MapLockServer();
            endpoints.MapGet("/user", static () => "own").RequireAuthorization(
                policy => policy.AddAuthenticationSchemes(scheme).RequireAuthenticatedUser());
            endpoints.MapGet("/name", static () => "own").RequireAuthorization(
                policy => policy.AddAuthenticationSchemes(scheme).RequireClaim(ClaimTypes.Name));
        });

        Assert.Equal(403, (await app.AskAsync(HttpMethod.Get, "/user")).Status);
        Assert.Equal(403, (await app.AskAsync(HttpMethod.Get, "/name")).Status);
    }

    [Fact]
    public async Task ClaimsTransformation_IsNotAskedAboutCallersWithoutAKey()
    {
        await using var app = await LoginApp.StartAsync(
            static locks => locks.RequireAuthorization(static policy => policy.RequireRole("employee")),
            static server => server.Open = true,
            static services => services.AddSingleton<IClaimsTransformation, EveryUserIsAnEmployee>());

        Assert.Equal(401, await app.StatusAsync("GET", LoginApp.HeldLock));
        Assert.Equal(200, await app.StatusAsync("GET", LoginApp.HeldLock, await app.SignInAsync("ann")));
    }

    [Fact]
    public async Task ClaimsTransformation_ThatReadsTheName_DoesNotFailALocalCaller()
    {
        await using var app = await LoginApp.StartAsync(
            services: static services => services.AddSingleton<IClaimsTransformation, EveryUserIsAnEmployee>());

        Assert.Equal(200, await app.StatusAsync("GET", LoginApp.HeldLock));
    }

    [Theory]
    [MemberData(nameof(Policies))]
    public async Task ReasonsOfAFailedProbe_AreOnlyForCallersThatThePolicyAdmits(Policy policy)
    {
        await using var app = await StartAsync(
            policy,
            static server => server.Open = true,
            static services => services.AddHealthChecks().AddCheck(
                "own", static () => HealthCheckResult.Unhealthy("db-7 is down"), [LockServerHealthChecks.Tag]));

        Assert.Equal(503, await app.StatusAsync("GET", Ready));
        Assert.DoesNotContain("db-7", await app.ReadAsync(Ready));
        Assert.Contains("db-7", await app.ReadAsync(Ready, await app.SignInAsync("ann", "admin")));
    }

    [Theory]
    [InlineData(Policy.Default)]
    [InlineData(Policy.Fallback)]
    [InlineData(Policy.Scheme)]
    public async Task ApiKeys_KeepTheirRoles_AndASignInDoesNotReplaceThem(Policy policy)
    {
        await using var app = await StartAsync(policy, server => server.Keys = _keys.Entries);
        var reader = LoginApp.Bearer(_keys.Reader);

        Assert.Equal(200, await app.StatusAsync("GET", LoginApp.HeldLock, reader));
        Assert.Equal(200, await app.StatusAsync("GET", "/locks/openapi/v1.json", reader));
        Assert.Equal(403, await app.StatusAsync("DELETE", LoginApp.HeldLock, reader));
        Assert.Equal(401, await app.StatusAsync("DELETE", LoginApp.HeldLock, await app.SignInAsync("ann", "admin")));
        Assert.Equal(200, await app.StatusAsync("DELETE", LoginApp.HeldLock, LoginApp.Bearer(_keys.Admin)));
    }

    [Theory]
    [MemberData(nameof(Policies))]
    public async Task Stranger_OnAServerWithKeys_GetsOnlyTheKeyLoginAndTheProbes(Policy policy)
    {
        await using var app = await StartAsync(policy, server => server.Keys = _keys.Entries);

        var served = (await app.StatusesAsync()).Where(static one => one.Value < 300 && one.Key.Contains("GET "));

        Assert.Equal(
            ["GET /locks/health/live", "GET /locks/health/ready", "GET /locks/login", "GET /locks/login.css"],
            served.Select(static one => one.Key).Order(StringComparer.Ordinal));
        Assert.Equal(200, await app.StatusAsync("GET", "/locks/app/js/login.js"));
        Assert.Equal(401, await app.StatusAsync("GET", "/locks/app/js/app.js", LoginApp.Bearer($"{_keys.Admin}x")));
        Assert.Equal(200, await app.StatusAsync("GET", "/locks/openapi/v1.json", await app.SignInAsync("a", "admin")));
    }

    [Theory]
    [InlineData(Policy.Role)]
    [InlineData(Policy.RoleAndScheme)]
    public async Task PolicyWithARole_OnAServerWithKeys_NeedsBothTheUserAndTheKey(Policy policy)
    {
        await using var app = await StartAsync(policy, server => server.Keys = _keys.Entries);
        var ann = await app.SignInAsync("ann", "admin");
        var key = LoginApp.Bearer(_keys.Admin);

        Assert.Equal(403, await app.StatusAsync("DELETE", LoginApp.HeldLock, key));
        Assert.Equal(403, await app.StatusAsync("DELETE", LoginApp.HeldLock, key, await app.SignInAsync("bob")));
        Assert.Equal(403, await app.StatusAsync("DELETE", LoginApp.HeldLock, ann, LoginApp.Bearer(_keys.Reader)));
        Assert.Equal(200, await app.StatusAsync("DELETE", LoginApp.HeldLock, ann, key));
    }

    [Fact]
    public async Task PolicyThatNamesAScheme_IgnoresTheUserOfAnotherScheme_BesideAKey()
    {
        await using var app = await LoginApp.StartAsync(
            static locks => locks.RequireAuthorization("token"),
            server => server.Keys = _keys.Entries,
            static services => services.AddAuthorizationBuilder().AddPolicy(
                "token", static policy => policy.AddAuthenticationSchemes(LoginApp.Tokens).RequireRole("admin")));
        var ann = await app.SignInAsync("ann", "admin");

        Assert.Equal(403, await app.StatusAsync("GET", LoginApp.HeldLock, ann, LoginApp.Bearer(_keys.Admin)));
    }

    [Theory]
    [InlineData(true, 401)]
    [InlineData(false, 403)]
    public async Task Policy_OfAnApplicationWithoutALogin_RefusesWithoutAServerError(bool hasKeys, int status)
    {
        await using var app = await EmbeddingApp.StartAsync(
            static endpoints => endpoints.MapGroup("/locks").MapLockServer().RequireAuthorization(),
            key: hasKeys ? _keys.Entries[0] : null);

        Assert.Equal(status, (await app.AskAsync(HttpMethod.Get, "/locks/openapi/v1.json")).Status);
        Assert.Equal(status, (await app.AskAsync(HttpMethod.Get, "/locks/v1/locks")).Status);
    }

    /// <summary>That was the only way to protect an open server in release 0.9.</summary>
    [Fact]
    public async Task OwnMiddleware_ThatRedirects_IsLeftAlone()
    {
        await using var app = await EmbeddingApp.StartAsync(
            static endpoints =>
            {
                ((IApplicationBuilder)endpoints).Use((HttpContext context, RequestDelegate _) =>
                    Results.Redirect("/own-login").ExecuteAsync(context));
                endpoints.MapGroup("/locks").MapLockServer();
            });

        Assert.Equal(302, (await app.AskAsync(HttpMethod.Get, "/locks/v1/locks")).Status);
    }

    [Fact]
    public async Task AllowAnonymous_ExemptsFromTheFallbackPolicy_ButNotFromBeingLocal()
    {
        await using var app = await LoginApp.StartAsync(static locks => locks.AllowAnonymous(), services: AddFallback);

        Assert.Equal(403, await app.StatusAsync("DELETE", LoginApp.HeldLock, ("X-Forwarded-For", "192.0.2.1")));
        Assert.Equal(403, await app.StatusAsync("DELETE", LoginApp.HeldLock, ("Origin", "https://other.example")));
        Assert.Equal(200, await app.StatusAsync("GET", "/locks/app/js/app.js"));
        Assert.Equal(200, await app.StatusAsync("DELETE", LoginApp.HeldLock));
    }

    [Fact]
    public async Task AllowAnonymous_DoesNotExemptFromApiKeys()
    {
        await using var app = await LoginApp.StartAsync(
            static locks => locks.AllowAnonymous(), server => server.Keys = _keys.Entries);

        Assert.Equal(401, await app.StatusAsync("DELETE", LoginApp.HeldLock));
        Assert.Equal(403, await app.StatusAsync("DELETE", LoginApp.HeldLock, LoginApp.Bearer(_keys.Reader)));
        Assert.Equal(403, await app.StatusAsync("GET", LoginApp.HeldLock, LoginApp.Bearer(_keys.TenantA)));
        Assert.Equal(200, await app.StatusAsync("DELETE", LoginApp.HeldLock, LoginApp.Bearer(_keys.Admin)));
    }

    [Fact]
    public async Task Startup_BesideAFallbackPolicy_LogsWhetherItApplies()
    {
        await using var guarded = await StartAsync(Policy.Fallback);
        await using var exempt = await LoginApp.StartAsync(
            static locks => locks.AllowAnonymous(), services: AddFallback);
        await using var explicitly = await StartAsync(Policy.Default, services: AddFallback);
        await using var without = await LoginApp.StartAsync();

        Assert.Contains("MapLockServer().AllowAnonymous()", Assert.Single(NoticesOf(guarded)));
        Assert.StartsWith("AllowAnonymous() exempts the lock server at /locks/", Assert.Single(NoticesOf(exempt)));
        Assert.Empty(NoticesOf(explicitly));
        Assert.Empty(NoticesOf(without));

        static IEnumerable<string> NoticesOf(LoginApp app) =>
            app.Log.All.Where(static line => line.Contains("fallback authorization policy"));
    }

    private static Task<LoginApp> StartAsync(
        Policy policy, Action<LockServerOptions>? server = null, Action<IServiceCollection>? services = null) =>
        LoginApp.StartAsync(
            locks => _ = policy switch
            {
                Policy.Default => locks.RequireAuthorization(),
                Policy.Scheme => locks.RequireAuthorization(
                    static own => own.AddAuthenticationSchemes(LoginApp.Cookies).RequireAuthenticatedUser()),
                Policy.Role => locks.RequireAuthorization(static own => own.RequireRole("admin")),
                Policy.RoleAndScheme => locks.RequireAuthorization("admin and cookie"),
                _ => locks,
            },
            server,
            all =>
            {
                all.AddAuthorizationBuilder().AddPolicy(
                    "admin and cookie",
                    static own => own.AddAuthenticationSchemes(LoginApp.Cookies).RequireRole("admin"));
                if (policy == Policy.Fallback)
                {
                    AddFallback(all);
                }

                services?.Invoke(all);
            });

    private static void AddFallback(IServiceCollection services) => services.AddAuthorizationBuilder()
        .SetFallbackPolicy(new AuthorizationPolicyBuilder().RequireAuthenticatedUser().Build());

    private sealed class EveryUserIsAnEmployee : IClaimsTransformation
    {
        public Task<ClaimsPrincipal> TransformAsync(ClaimsPrincipal principal)
        {
            Claim[] claims = [new(ClaimTypes.Name, principal.Identity!.Name!), new(ClaimTypes.Role, "employee")];
            return Task.FromResult(new ClaimsPrincipal(new ClaimsIdentity(claims, "transformed")));
        }
    }
}
