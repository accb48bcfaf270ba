using LockActors.Server.Tests.Security;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Authorization.Infrastructure;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace LockActors.Server.Tests.Embedding;

/// <summary>Access is decided where the application has put <c>UseAuthorization</c>, as in release 0.9. So it sees what
/// earlier middleware has done, and later middleware sees only admitted requests.</summary>
public sealed class PipelineOrderTests
{
    private const string Lock = "/locks/v1/locks/k";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task OutputCache_AnswersForNoLock(bool allowsAnonymous)
    {
        await using var app = await EmbeddingApp.StartAsync(
            endpoints =>
            {
                ((IApplicationBuilder)endpoints).UseOutputCache();
                var locks = endpoints.MapGroup("/locks").MapLockServer();
                _ = allowsAnonymous ? locks.AllowAnonymous() : locks;
            },
            static services => services.AddOutputCache(
                static cache => cache.AddBasePolicy(static all => all.Expire(TimeSpan.FromHours(1)))));
        Assert.Contains("\"free\"", (await app.AskAsync(HttpMethod.Get, Lock)).Body);

        await app.AskAsync(HttpMethod.Post, $"{Lock}/acquire");

        Assert.Contains("\"held\"", (await app.AskAsync(HttpMethod.Get, Lock)).Body);
    }

    [Fact]
    public async Task Key_ThatEarlierMiddlewareAdds_OpensTheFilesToo()
    {
        var keys = new Keys();
        await using var app = await EmbeddingApp.StartAsync(
            static endpoints => endpoints.MapGroup("/locks").MapLockServer().RequireAuthorization(),
            static services => services.AddAuthentication().AddCookie(),
            key: keys.Entries[0],
            first: pipeline => pipeline.UseRouting().Use((context, next) =>
            {
                context.Request.Headers.Authorization = $"Bearer {keys.Reader}";
                return next(context);
            }));

        Assert.Equal(200, (await app.AskAsync(HttpMethod.Get, "/locks/app/js/app.js")).Status);
    }

    [Fact]
    public async Task FallbackPolicy_ThatDependsOnEarlierMiddleware_Applies()
    {
        await using var app = await EmbeddingApp.StartAsync(
            static endpoints => endpoints.MapGroup("/locks").MapLockServer(),
            static services => services.AddHttpContextAccessor()
                .AddSingleton<IAuthorizationPolicyProvider, FallbackOfTenant>().AddAuthentication().AddCookie(),
            first: static pipeline => pipeline.UseRouting().Use(static (context, next) =>
            {
                context.Items["tenant"] = "a";
                return next(context);
            }));

        Assert.Equal(401, (await app.AskAsync(HttpMethod.Delete, Lock)).Status);
    }

    [Fact]
    public async Task Requirement_ThatTheApplicationAddsToOurPolicy_Applies()
    {
        await using var app = await EmbeddingApp.StartAsync(
            static endpoints => endpoints.MapGroup("/locks").MapLockServer(),
            static services => services.PostConfigure<AuthorizationOptions>(static all => all.AddPolicy(
                "LockActors.Admin",
                new AuthorizationPolicyBuilder(all.GetPolicy("LockActors.Admin")!)
                    .AddRequirements(new AssertionRequirement(static _ => false)).Build())));

        Assert.Equal(200, (await app.AskAsync(HttpMethod.Get, Lock)).Status);
        Assert.Equal(403, (await app.AskAsync(HttpMethod.Delete, Lock)).Status);
    }

    private sealed class FallbackOfTenant(IOptions<AuthorizationOptions> options, IHttpContextAccessor request)
        : DefaultAuthorizationPolicyProvider(options), IAuthorizationPolicyProvider
    {
        public new Task<AuthorizationPolicy?> GetFallbackPolicyAsync() => Task.FromResult(
            request.HttpContext!.Items.ContainsKey("tenant")
                ? new AuthorizationPolicyBuilder().RequireAuthenticatedUser().Build()
                : null);
    }
}
