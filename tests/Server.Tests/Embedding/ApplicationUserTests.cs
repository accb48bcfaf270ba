using System.Security.Claims;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Server.Tests.Embedding;

/// <summary>The user that an application's policies and middleware see on the lock server's endpoints.</summary>
public sealed class ApplicationUserTests
{
    private const string Lock = "/locks/v1/locks/k";

    [Theory]
    [InlineData(false, "inside", 200)]
    [InlineData(false, "blocked", 401)]
    [InlineData(true, "inside", 200)]
    [InlineData(true, "blocked", 401)]
    public async Task Policy_SeesTheClaimsOfACallerWhoIsNotSignedIn(bool isOfGroup, string network, int status)
    {
        // A policy that misses the claim refuses the first caller, and admits the second.
        var policy = new AuthorizationPolicyBuilder()
            .RequireAssertion(request => request.User.HasClaim("network", network) == (network == "inside")).Build();
        await using var app = await EmbeddingApp.StartAsync(
            endpoints =>
            {
                var locks = endpoints.MapGroup("/locks").MapLockServer();
                _ = isOfGroup ? locks.RequireAuthorization(policy) : locks;
            },
            services =>
            {
                services.AddAuthentication().AddCookie();
                services.AddAuthorizationBuilder().SetFallbackPolicy(policy);
            },
            first: pipeline => pipeline.Use((context, next) =>
            {
                context.User.AddIdentity(new ClaimsIdentity([new Claim("network", network)]));
                return next(context);
            }));

        Assert.Equal(status, (await app.AskAsync(HttpMethod.Get, Lock)).Status);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Policy_SeesThePropertiesOfTheSignIn(bool isOfGroup)
    {
        var policy = new AuthorizationPolicyBuilder().RequireAssertion(static request =>
            ((HttpContext)request.Resource!).Features.Get<IAuthenticateResultFeature>()
                ?.AuthenticateResult?.Properties?.IssuedUtc is not null).Build();
        await using var app = await LoginApp.StartAsync(
            locks => _ = isOfGroup ? locks.RequireAuthorization(policy) : locks,
            services: services => services.AddAuthorizationBuilder().SetFallbackPolicy(policy));

        Assert.Equal(200, await app.StatusAsync("GET", Lock, await app.SignInAsync("ann")));
    }

    [Theory]
    [InlineData("Forwards")]
    [InlineData("LockActors")]
    [InlineData(null)]
    public async Task FallbackPolicy_WhoseSchemeLeadsBackToOurs_RefusesEveryCaller(string? scheme)
    {
        var policy = new AuthorizationPolicyBuilder(scheme is null ? [] : [scheme]).RequireAuthenticatedUser().Build();
        await using var app = await LoginApp.StartAsync(services: services =>
        {
            services.AddAuthorizationBuilder().SetFallbackPolicy(policy);
            services.AddAuthentication(scheme is null ? "Forwards" : LoginApp.Cookies)
                .AddPolicyScheme("Forwards", null, static forwards => forwards.ForwardDefault = "LockActors");
        });

        Assert.Equal(403, await app.StatusAsync("GET", Lock));
        Assert.Equal(403, await app.StatusAsync("GET", Lock, await app.SignInAsync("ann")));
        Assert.Equal(403, await app.StatusAsync("GET", "/locks/app/js/app.js"));
    }

    /// <summary>In release 0.9, a rate limit for anonymous callers did not slow local clients.</summary>
    [Theory]
    [InlineData(false, "anyone")]
    [InlineData(true, "anonymous")]
    public async Task LaterMiddleware_WithoutAPolicy_SeesALocalCallerAsAuthenticated_UnlessTheServerIsOpen(
        bool isOpen, string name)
    {
        await using var app = await EmbeddingApp.StartAsync(
            static endpoints =>
            {
                ((IApplicationBuilder)endpoints).Run(static context => context.Response.WriteAsync(
                    context.User.Identity is { IsAuthenticated: true } user ? user.Name! : "anonymous"));
                endpoints.MapGroup("/locks").MapLockServer();
            },
            services => services.Configure<LockServerOptions>(server => server.Open = isOpen));

        Assert.Equal(name, (await app.AskAsync(HttpMethod.Get, Lock)).Body);
    }
}
