using LockActors.Server.Api;
using LockActors.Server.Dashboard;
using LockActors.Server.OpenApi;
using LockActors.Server.Requests;
using LockActors.Server.Security;
using LockActors.Wire;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Microsoft.AspNetCore.Builder;

/// <summary>Maps the HTTP API of a lock server.</summary>
public static class LockServerEndpointRouteBuilderExtensions
{
    /// <summary>Maps the lock server's endpoints: <c>/v1/locks</c>, <c>/v1/renew</c>, <c>/v1/session</c>,
    /// <c>/health</c>, <c>/login</c> and the dashboard at <c>/</c>. To use a prefix, map them on a group:
    /// <c>app.MapGroup("/locks").MapLockServer()</c>. If the application maps one of these paths itself, its endpoint
    /// takes precedence. The application must use authorization. Without API keys, only callers on the same machine are
    /// served, unless you call <see cref="RequireLockAuthorization"/> or set
    /// <see cref="LockActors.Server.LockServerOptions.Open"/>.</summary>
    /// <param name="endpoints">The application or a route group. <c>AddLockServer()</c> must have been called.</param>
    /// <returns>The group of these endpoints, for conventions such as authorization.</returns>
    public static RouteGroupBuilder MapLockServer(this IEndpointRouteBuilder endpoints)
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        var services = endpoints.ServiceProvider;
        var all = endpoints.MapGroup("");
        var routes = new ServerRoutes(all);
        var login = services.GetRequiredService<LoginApi>();
        MapPages(routes, services.GetRequiredService<DashboardAssets>(), login);
        MonitorRoutes.MapHealth(routes, services.GetRequiredService<HealthApi>());
        routes.Get(OpenApiSetup.Path, OpenApiSetup.WriteAsync).NeedsNoKey();
        MapLogin(routes, login);
        LockRoutes.Map(routes, services.GetRequiredService<LockApi>());
        MonitorRoutes.MapStatus(routes, services.GetRequiredService<StatusApi>());
        MonitorRoutes.Map(routes, services.GetRequiredService<MonitorApi>(), services.GetRequiredService<EventApi>());
        TenantHistorySetup.Apply(services);
        routes.RefuseOtherMethods();
        ServerRoutes.RefuseOtherPaths(all, RawLockKey.Root).DisableCookieRedirect();
        return all;
    }

    /// <summary>Lets the application's own users in, by its authorization policies. The policies do not include each
    /// other, so an administrator also needs <paramref name="readPolicy"/> to open the dashboard. API keys keep
    /// their own roles, and <see cref="LockActors.Server.LockServerOptions.Open"/> has no effect. The application fails
    /// at startup if a policy does not exist.</summary>
    /// <param name="lockServer">The group that <see cref="MapLockServer"/> has returned.</param>
    /// <param name="readPolicy">The policy for opening the dashboard, and for reading locks and events.</param>
    /// <param name="lockPolicy">The policy for acquiring, renewing and releasing locks. Default: none, only API keys
    /// may.</param>
    /// <param name="adminPolicy">The policy for revoking locks. Default: none, only API keys may.</param>
    /// <returns>The same group.</returns>
    public static RouteGroupBuilder RequireLockAuthorization(
        this RouteGroupBuilder lockServer, string readPolicy, string? lockPolicy = null, string? adminPolicy = null)
    {
        ArgumentNullException.ThrowIfNull(lockServer);
        ArgumentNullException.ThrowIfNull(readPolicy);
        var check = ((IEndpointRouteBuilder)lockServer).ServiceProvider.GetRequiredService<SignInPolicyCheck>();
        check.Add(readPolicy);
        check.Add(lockPolicy);
        check.Add(adminPolicy);
        return lockServer.WithMetadata(new SignInPolicies(readPolicy, lockPolicy, adminPolicy));
    }

    /// <summary>Maps a fallback that answers every unmapped path with the lock server's 404 problem details. Use it in
    /// an application that is only a lock server.</summary>
    /// <param name="endpoints">The application. <c>AddLockServer()</c> must have been called.</param>
    public static IEndpointConventionBuilder MapLockServerFallback(this IEndpointRouteBuilder endpoints)
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        return ServerRoutes.RefuseOtherPaths(endpoints, "");
    }

    private static void MapPages(ServerRoutes routes, DashboardAssets dashboard, LoginApi login)
    {
        // An application often has its own page at "/" through an MVC route, which would otherwise have a lower
        // priority.
        routes.Get("/", dashboard.IndexAsync).Requires(AccessRule.Read)
            .Add(static endpoint => ((RouteEndpointBuilder)endpoint).Order = int.MaxValue - 1);
        routes.Get("/app/{**path}", dashboard.FileAsync).NeedsNoKey(login.NeedsFile).DisableRateLimiting();
    }

    private static void MapLogin(ServerRoutes routes, LoginApi login)
    {
        routes.Get(ApiKeyHandler.LoginPath, login.PageAsync).NeedsNoKey(_ => login.TakesKeys);
        routes.Get(LoginPage.StylePath, LoginApi.StyleAsync).NeedsNoKey(_ => login.TakesKeys);
        routes.Map([HttpMethods.Post], ApiKeyHandler.LoginPath, login.LoginAsync)
            .NeedsNoKey(_ => login.TakesKeys).RequireRateLimiting(LoginRateLimit.Name);
        routes.Map([HttpMethods.Post], "/logout", login.LogoutAsync).Requires(AccessRule.Read);
        routes.Api(HttpMethods.Get, "/v1/session", login.WhoAsync)
            .Describe("session", "sessions", "The caller's identity: its name, role and prefixes.")
            .Answers<SessionAnswer>(200, "The caller's identity.")
            .Requires(AccessRule.Read);
    }
}
