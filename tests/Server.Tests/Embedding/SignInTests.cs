using System.Net.Http.Json;
using System.Security.Claims;
using System.Text.Json;
using LockActors.Server.Tests.Security;
using LockActors.TestKit;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.BearerToken;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Options;

namespace LockActors.Server.Tests.Embedding;

/// <summary><c>RequireLockAuthorization</c> gives the application's own users their roles.</summary>
public sealed class SignInTests
{
    private const string Everything = "reader locker admin";
    private const string Acquire = "/locks/v1/locks/free/acquire";
    private const string Revoke = "DELETE /locks/v1/locks/k";
    private const string OtherSite = "https://other.example";

    private readonly Keys _keys = new();

    public static TheoryData<string> Schemes { get; } = [LoginApp.Cookies, LoginApp.Tokens];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Stranger_IsSentToTheLoginFromThePage_AndGets401Elsewhere(bool isOpenAndAnonymous)
    {
        await using var app = await LoginApp.StartAsync(
            locks => RequireRoles(isOpenAndAnonymous ? locks.AllowAnonymous() : locks),
            server => server.Open = isOpenAndAnonymous);

        var statuses = await app.StatusesAsync();
        using var page = await app.SendAsync("GET", "/locks/", null);

        Assert.All(
            statuses.Where(static one => !one.Key.Contains("/health/") && !one.Key.EndsWith('/')),
            static one => Assert.Contains(one.Value, one.Key.Contains("PUT ") ? [404, 405] : (int[])[401]));
        Assert.Equal(302, statuses["GET /locks/"]);
        Assert.Equal(200, statuses["GET /locks/health/ready"]);
        Assert.Equal($"{LoginApp.LoginPath}?ReturnUrl=%2Flocks%2F", page.Headers.Location!.PathAndQuery);
    }

    [Fact]
    public async Task Stranger_BelowAPathBase_IsSentToTheLoginToo()
    {
        await using var app = await LoginApp.StartAsync(RequireRoles, pathBase: "/shop");

        using var page = await app.SendAsync("GET", "/shop/locks/", null);
        using var link = await app.SendAsync("GET", "/shop/locks", null, ("Sec-Fetch-Dest", "document"));

        Assert.Equal($"/shop{LoginApp.LoginPath}?ReturnUrl=%2Fshop%2Flocks%2F", page.Headers.Location?.PathAndQuery);
        Assert.Equal("./locks/app/sign-in.html", link.Headers.Location?.OriginalString);
        Assert.Equal(401, await app.StatusAsync("GET", "/shop/locks/v1/locks"));
    }

    [Theory]
    [InlineData(true, "./login?returnUrl=./")]
    [InlineData(false, null)]
    public async Task Browser_WhereUsersHaveOnlyTokens_IsSentToTheKeyLogin_IfThereAreKeys(bool hasKeys, string? login)
    {
        await using var app = await LoginApp.StartAsync(
            static locks => locks.RequireLockAuthorization("token"),
            server => server.Keys = hasKeys ? _keys.Entries : [],
            static services => services.AddAuthorizationBuilder().AddPolicy(
                "token", static policy => policy.AddAuthenticationSchemes(LoginApp.Tokens).RequireAuthenticatedUser()));

        using var page = await app.SendAsync("GET", "/locks/", null, ("Accept", "text/html"));

        Assert.Equal((hasKeys ? 302 : 401, login), ((int)page.StatusCode, page.Headers.Location?.OriginalString));
        Assert.Equal(401, await app.StatusAsync("GET", "/locks/"));
    }

    [Fact]
    public async Task KeyLogin_LinksToTheApplicationsLogin_IfItHasOne()
    {
        await using var both = await LoginApp.StartAsync(RequireRoles, server => server.Keys = _keys.Entries);
        await using var keysOnly = await LoginApp.StartAsync(server: server => server.Keys = _keys.Entries);

        Assert.Contains("<a href=\"./\">", await both.ReadAsync("/locks/login"));
        Assert.DoesNotContain("<a ", await both.ReadAsync("/locks/login?returnUrl=./"));
        Assert.DoesNotContain("<a ", await keysOnly.ReadAsync("/locks/login"));
    }

    [Theory]
    [MemberData(nameof(Schemes))]
    public async Task EachPolicy_AdmitsToTheRoutesOfItsRole_FromAnyMachine(string scheme)
    {
        await using var open = await LoginApp.StartAsync(server: static server => server.Open = true);
        var all = await open.StatusesAsync();
        var locking = all.Keys.Where(static route => route.Contains("POST /locks/v1/")).ToList();

        Assert.Equal([.. locking.Append(Revoke).Order()], await ForbiddenAsync("reader"));
        Assert.Equal([Revoke], await ForbiddenAsync("reader locker"));
        Assert.Equal([.. locking.Order()], await ForbiddenAsync("reader admin"));

        async Task<List<string>> ForbiddenAsync(string roles)
        {
            await using var app = await LoginApp.StartAsync(RequireRoles);
            var statuses = await app.StatusesAsync(
                await app.SignInAsync("ann", roles, scheme), ("X-Forwarded-For", "192.0.2.1"));
            Assert.All(statuses.Where(one => one.Value != all[one.Key]), static one => Assert.Equal(403, one.Value));
            return [.. statuses.Where(static one => one.Value == 403).Select(static one => one.Key).Order()];
        }
    }

    [Theory]
    [InlineData("reader", "read")]
    [InlineData("reader locker", "lock")]
    [InlineData("reader admin", "admin")]
    public async Task Session_HasTheUsersName_AndHighestRole(string roles, string role)
    {
        await using var app = await LoginApp.StartAsync(RequireRoles);

        Assert.Equal(
            $$"""{"name":"ann","role":"{{role}}","prefixes":[],"canLogOut":false}""",
            await app.ReadAsync("/locks/v1/session", await app.SignInAsync("ann", roles)));
    }

    [Fact]
    public async Task RoleWithoutAPolicy_IsRefused_WithTheMissingParameter()
    {
        await using var app = await LoginApp.StartAsync(static locks => locks.RequireLockAuthorization("reader"));
        var ann = await app.SignInAsync("ann", Everything);

        using var revoke = await app.SendAsync("DELETE", LoginApp.HeldLock, null, ann);

        Assert.Equal(403, (int)revoke.StatusCode);
        Assert.Contains("no adminPolicy", await revoke.Content.ReadAsStringAsync());
        Assert.Equal(403, await app.StatusAsync("POST", Acquire, ann));
        Assert.Contains("\"role\":\"read\"", await app.ReadAsync("/locks/v1/session", ann));
    }

    [Theory]
    [MemberData(nameof(Schemes))]
    public async Task Revoke_RecordsTheUsersName_AsFarAsItFits(string scheme)
    {
        await using var app = await LoginApp.StartAsync(RequireRoles);
        var ann = await app.SignInAsync($"Ann\u202E\n{new string('x', 200)}", Everything, scheme);

        Assert.Equal(200, await app.StatusAsync("DELETE", LoginApp.HeldLock, ann));

        var name = $"Ann{new string('x', 125)}";
        Assert.Contains($"\"{name}\"", await app.ReadAsync($"{LoginApp.HeldLock}/activity", ann));
        Assert.Contains(app.Log.All, line => line.Contains($"{name} asked over HTTP to revoke lock held"));
    }

    [Theory]
    [InlineData("preferred_username")]
    [InlineData("sub")]
    public async Task UserWithoutAName_IsNamedByAnotherClaim(string type)
    {
        await using var app = await LoginApp.StartAsync(
            RequireRoles,
            services: services => services.AddSingleton<IClaimsTransformation>(new NameMovedTo(type)));

        Assert.Contains("\"ann\"", await app.ReadAsync("/locks/v1/session", await app.SignInAsync("ann", "reader")));
    }

    [Fact]
    public async Task RequestId_IsBoundToItsUser_AndNotToAKeyOfTheSameName()
    {
        await using var app = await LoginApp.StartAsync(RequireRoles, server => server.Keys = _keys.Entries);
        var body = new { requestId = Guid.NewGuid() };

        Assert.Equal(200, await AcquireAsync(await app.SignInAsync("locker", "locker")));
        Assert.Equal(200, await AcquireAsync(await app.SignInAsync("locker", Everything, LoginApp.Tokens)));
        Assert.Equal(409, await AcquireAsync(await app.SignInAsync("other", "locker")));
        Assert.Equal(409, await AcquireAsync(LoginApp.Bearer(_keys.Locker)));
        Assert.Null((await app.Locks.GetAsync("free")).Holder!.ApiKeyName);

        async Task<int> AcquireAsync((string, string) caller)
        {
            using var response = await app.SendAsync("POST", Acquire, JsonContent.Create(body), caller);
            return (int)response.StatusCode;
        }
    }

    [Theory]
    [InlineData("Origin", "https://unknown.example")]
    [InlineData("Origin", OtherSite)]
    [InlineData("Origin", "null")]
    [InlineData("Sec-Fetch-Site", "cross-site")]
    [InlineData("Sec-Fetch-Site", "same-site")]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task OtherSite_ChangesNothingWithACookie_EvenIfItsOriginIsAllowed(string header, string value)
    {
        await using var app = await LoginApp.StartAsync(
            RequireRoles, static server => server.AllowedOrigins = [OtherSite]);
        var ann = await app.SignInAsync("ann", Everything);

        var statuses = await app.StatusesAsync(ann, (header, value));

        Assert.All(
            statuses.Where(static one => one.Key == Revoke || one.Key.Contains("POST /locks/v1/")),
            static one => Assert.Equal(403, one.Value));
        Assert.Equal(
            403, await app.StatusAsync("DELETE", LoginApp.HeldLock, ann, (header, value), LoginApp.Bearer("any")));
        Assert.Equal(
            200, await app.StatusAsync("DELETE", LoginApp.HeldLock, ann, ("Origin", app.Address.OriginalString)));
    }

    [Fact]
    public async Task OtherSite_ChangesLocksWithAToken_OnlyIfItsOriginIsAllowed()
    {
        await using var app = await LoginApp.StartAsync(
            RequireRoles, static server => server.AllowedOrigins = [OtherSite]);
        var ann = await app.SignInAsync("ann", Everything, LoginApp.Tokens);

        Assert.Equal(403, await app.StatusAsync("DELETE", LoginApp.HeldLock, ann, ("Origin", "https://b.example")));
        Assert.Equal(200, await app.StatusAsync("DELETE", LoginApp.HeldLock, ann, ("Origin", OtherSite)));
    }

    [Theory]
    [MemberData(nameof(Schemes))]
    public async Task EventStream_EndsWhenTheSignInExpires_AndNotBefore(string scheme)
    {
        await using var app = await LoginApp.StartAsync(RequireRoles);
        var ann = await app.SignInAsync("ann", "reader", scheme);
        using var response = await app.SendAsync("GET", "/locks/v1/events", null, ann);
        using var events = new StreamReader(await response.Content.ReadAsStreamAsync());

        app.Clock.StepWall(LoginApp.SignInTime - TimeSpan.FromSeconds(2));
        await app.TakeAsync("before");
        await ReadUntilAsync(events, "before").Soon();
        app.Clock.StepWall(TimeSpan.FromSeconds(4));
        await app.TakeAsync("after");

        Assert.DoesNotContain("after", await events.ReadToEndAsync().Soon());
        Assert.Equal(401, await app.StatusAsync("GET", "/locks/v1/events", ann));
    }

    [Theory]
    [InlineData(0.5)]
    [InlineData(2)]
    public async Task EventStream_OfASessionAndASignIn_EndsWithTheEarlierOne(double signInsPerSession)
    {
        var sessionTime = LoginApp.SignInTime * signInsPerSession;
        await using var app = await LoginApp.StartAsync(
            static locks => locks.RequireAuthorization(static policy => policy.RequireRole("reader")),
            server => (server.Keys, server.SessionTime) = (_keys.Entries, sessionTime));
        var ann = await app.SignInAsync("ann", "reader");
        using var form = new FormUrlEncodedContent([new("key", _keys.Admin)]);
        using var login = await app.SendAsync("POST", "/locks/login", form, ann);
        var cookies = login.Headers.GetValues("Set-Cookie").Select(static cookie => cookie.Split(';')[0]);
        using var response = await app.SendAsync(
            "GET", "/locks/v1/events", null, ("Cookie", string.Join("; ", cookies.Append(ann.Value))));
        using var events = new StreamReader(await response.Content.ReadAsStreamAsync());

        app.Clock.StepWall(new[] { sessionTime, LoginApp.SignInTime }.Min() - TimeSpan.FromSeconds(2));
        await app.TakeAsync("before");
        await ReadUntilAsync(events, "before").Soon();
        app.Clock.StepWall(TimeSpan.FromSeconds(4));
        await app.TakeAsync("after");

        Assert.DoesNotContain("after", await events.ReadToEndAsync().Soon());
    }

    /// <summary>JWT bearer authentication accepts a token for five minutes after its expiry by default.</summary>
    [Fact]
    public async Task EventStream_OfAnExpiredSignInThatTheSchemeAccepts_LastsForOneHeartbeat()
    {
        await using var app = await LoginApp.StartAsync(
            RequireRoles,
            services: static services => services.PostConfigure<BearerTokenOptions>(
                LoginApp.Tokens, static tokens => tokens.TimeProvider = new ManualWallClock()));
        var ann = await app.SignInAsync("ann", "reader", LoginApp.Tokens);
        app.Clock.StepWall(LoginApp.SignInTime * 2);
        using var response = await app.SendAsync("GET", "/locks/v1/events", null, ann);
        using var events = new StreamReader(await response.Content.ReadAsStreamAsync());

        await app.TakeAsync("before");
        await ReadUntilAsync(events, "before").Soon();
        app.Clock.StepWall(new LockServerOptions().EventHeartbeat);
        await app.TakeAsync("after");

        Assert.DoesNotContain("after", await events.ReadToEndAsync().Soon());
    }

    [Fact]
    public async Task ApiKeys_KeepTheirOwnRoles_BesideTheSignInAndAFallbackPolicy()
    {
        await using var app = await LoginApp.StartAsync(
            RequireRoles,
            server => server.Keys = _keys.Entries,
            static services => services.AddAuthorizationBuilder()
                .SetFallbackPolicy(new AuthorizationPolicyBuilder().RequireRole("owner").Build()));
        var ann = await app.SignInAsync("ann", Everything);

        Assert.Equal(200, await app.StatusAsync("POST", Acquire, LoginApp.Bearer(_keys.Locker)));
        Assert.Equal(403, await app.StatusAsync("DELETE", LoginApp.HeldLock, LoginApp.Bearer(_keys.Locker), ann));
        Assert.Equal(403, await app.StatusAsync("GET", LoginApp.HeldLock, LoginApp.Bearer(_keys.TenantA)));
        Assert.Contains(
            "The API key is invalid", await app.ReadAsync(LoginApp.HeldLock, LoginApp.Bearer(new Keys().Admin)));
        Assert.Equal(401, await app.StatusAsync("GET", "/locks/app/js/app.js", LoginApp.Bearer(new Keys().Admin)));
        Assert.Equal(200, await app.StatusAsync("DELETE", LoginApp.HeldLock, ann));
    }

    [Fact]
    public async Task ApiKey_OnAServerWithoutKeys_AdmitsNoLocalCaller()
    {
        await using var app = await LoginApp.StartAsync(RequireRoles);

        Assert.Equal(401, await app.StatusAsync("DELETE", LoginApp.HeldLock, LoginApp.Bearer(_keys.Admin)));
    }

    [Fact]
    public async Task PolicyOfTheGroup_AppliesToo()
    {
        await using var app = await LoginApp.StartAsync(
            static locks => RequireRoles(locks.RequireAuthorization()),
            services: static services => services.AddAuthorizationBuilder()
                .SetDefaultPolicy(new AuthorizationPolicyBuilder().RequireRole("staff").Build()));

        Assert.Equal(403, await app.StatusAsync("GET", LoginApp.HeldLock, await app.SignInAsync("a", "reader")));
        Assert.Equal(200, await app.StatusAsync("GET", LoginApp.HeldLock, await app.SignInAsync("b", "reader staff")));
    }

    [Fact]
    public async Task IdentityProvider_GetsThePagesVisitor_ButNoApiCall()
    {
        await using var app = await LoginApp.StartAsync(
            static locks => locks.RequireLockAuthorization("user"),
            services: static services =>
            {
                services.AddAuthorizationBuilder().AddPolicy("user", static own => own.RequireAuthenticatedUser());
                services.AddAuthentication(static all => all.DefaultChallengeScheme = "Provider").AddOAuth(
                    "Provider",
                    static provider =>
                    {
                        provider.ClientId = provider.ClientSecret = "shop";
                        provider.CallbackPath = "/signed-in";
                        provider.AuthorizationEndpoint = provider.TokenEndpoint = "https://provider.example/";
                    });
            });

        using var page = await app.SendAsync("GET", "/locks/", null);
        using var call = await app.SendAsync("GET", "/locks/v1/locks", null, ("Accept", "text/html"));

        Assert.Equal("provider.example", page.Headers.Location!.Host);
        Assert.True(page.Headers.Contains("Set-Cookie"));
        Assert.Equal((401, null), ((int)call.StatusCode, call.Headers.Location));
        Assert.False(call.Headers.Contains("Set-Cookie"));
    }

    [Theory]
    [InlineData(false, 503)]
    [InlineData(true, 401)]
    public async Task Probe_NeedsASignInOnlyIfTheOptionSaysSo_ButItsReasonsAlways(bool authorize, int ofStranger)
    {
        const string Ready = "/locks/health/ready";
        await using var app = await LoginApp.StartAsync(
            RequireRoles,
            server =>
            {
                server.Keys = _keys.Entries;
                server.AuthorizeHealthProbes = authorize;
            },
            static services => services.AddHealthChecks().AddCheck(
                "own", static () => HealthCheckResult.Unhealthy("db-7 is down"), [LockServerHealthChecks.Tag]));

        Assert.Equal(ofStranger, await app.StatusAsync("GET", Ready));
        Assert.DoesNotContain("db-7", await app.ReadAsync(Ready, await app.SignInAsync("bob")));
        Assert.Contains("db-7", await app.ReadAsync(Ready, await app.SignInAsync("ann", "reader")));
        Assert.Contains("db-7", await app.ReadAsync(Ready, LoginApp.Bearer(_keys.Reader)));
    }

    [Theory]
    [InlineData("Raeder", "locker", "admin", "'Raeder', which is the readPolicy")]
    [InlineData("reader", "Lokcer", null, "'Lokcer', which is the lockPolicy")]
    [InlineData("reader", null, "Amdin", "'Amdin', which is the adminPolicy")]
    [InlineData("LockActors.Read", null, null, "'LockActors.Read', which is the readPolicy")]
    public async Task Startup_WithAPolicyThatIsNotTheApplications_FailsWithItsName(
        string read, string? locking, string? admin, string message)
    {
        var error = await Assert.ThrowsAsync<InvalidOperationException>(
            () => LoginApp.StartAsync(locks => locks.RequireLockAuthorization(read, locking, admin)));

        Assert.Contains(message, error.Message);
    }

    [Fact]
    public async Task PolicyProviderOfTheApplication_IsAskedForEachRequest()
    {
        await using var app = await LoginApp.StartAsync(
            static locks => locks.RequireLockAuthorization("role:pilot"),
            services: static services => services.AddSingleton<IAuthorizationPolicyProvider, RolePolicies>());

        Assert.Equal(403, await app.StatusAsync("GET", LoginApp.HeldLock, await app.SignInAsync("a", "reader")));
        Assert.Equal(200, await app.StatusAsync("GET", LoginApp.HeldLock, await app.SignInAsync("b", "pilot")));
    }

    [Fact]
    public async Task OpenApiDocument_NamesTheRoleOfEachRoute_UnderAPolicyOfTheGroup()
    {
        await using var app = await LoginApp.StartAsync(
            static locks => RequireRoles(locks.RequireAuthorization("reader")));

        using var document = JsonDocument.Parse(
            await app.ReadAsync("/locks/openapi/v1.json", await app.SignInAsync("ann", "reader")));

        var revoke = document.RootElement.GetProperty("paths").GetProperty("/locks/v1/locks/{key}")
            .GetProperty("delete");
        Assert.Equal("Requires the role admin.", revoke.GetProperty("description").GetString());
    }

    internal static void RequireRoles(RouteGroupBuilder locks) =>
        locks.RequireLockAuthorization(readPolicy: "reader", lockPolicy: "locker", adminPolicy: "admin");

    private static async Task ReadUntilAsync(StreamReader events, string key)
    {
        while (!(await events.ReadLineAsync() ?? throw new EndOfStreamException()).Contains(key))
        {
            // Other events and heartbeats.
        }
    }

    private sealed class NameMovedTo(string type) : IClaimsTransformation
    {
        public Task<ClaimsPrincipal> TransformAsync(ClaimsPrincipal principal) => Task.FromResult(new ClaimsPrincipal(
            new ClaimsIdentity(
                principal.Claims.Select(claim => claim.Type == ClaimTypes.Name ? new Claim(type, claim.Value) : claim),
                "token")));
    }

    private sealed class RolePolicies(IOptions<AuthorizationOptions> options)
        : DefaultAuthorizationPolicyProvider(options)
    {
        public override async Task<AuthorizationPolicy?> GetPolicyAsync(string policyName) =>
            policyName.Split(':') is ["role", var role]
                ? new AuthorizationPolicyBuilder().RequireRole(role).Build()
                : await base.GetPolicyAsync(policyName);
    }
}
