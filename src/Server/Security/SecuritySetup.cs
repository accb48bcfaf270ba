using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;

namespace LockActors.Server.Security;

/// <summary>Registers authentication and authorization for the lock server.</summary>
internal static class SecuritySetup
{
    public const string CookieName = "lockactors-session";

    public static IServiceCollection AddLockServerSecurity(this IServiceCollection services)
    {
        if (services.Any(static service => service.ServiceType == typeof(KeyRing)))
        {
            // Authentication schemes cannot be registered twice.
            return services;
        }

        services.AddSingleton<KeyRing>();
        services.TryAddSingleton<SessionStore>();
        services.TryAddSingleton<EncryptedEventIds>();
        services.TryAddSingleton<TenantQuotaEnforcer>();
        services.TryAddSingleton<TenantOverviewCache>();
        services.TryAddSingleton<OriginPolicy>();
        services.TryAddSingleton<LoginApi>();
        services.AddTransient<ApiKeyHandler>();
        services.Configure<AuthenticationOptions>(static options =>
        {
            options.AddScheme<ApiKeyHandler>(AuthSchemes.Any, displayName: null);
            options.AddScheme<ApiKeyHandler>(AuthSchemes.Bearer, displayName: null);
        });
        services.AddAuthentication().AddCookie(AuthSchemes.Session);
        services.PostConfigure<AuthenticationOptions>(AuthSchemes.KeepDefault);
        services.AddOptions<CookieAuthenticationOptions>(AuthSchemes.Session)
            .Configure<IOptions<LockServerOptions>, SessionStore>(SetUpCookie);
        services.AddDataProtection();
        services.TryAddSingleton<CsrfProtection>();
        services.AddAuthorization(AccessRule.AddPolicies);
        services.AddRateLimiter(static limits => limits.AddPolicy<string, LoginRateLimit>(LoginRateLimit.Name));

        // Handlers run in this order, and this one restores the user that the application's handlers judge.
        services.Insert(0, ServiceDescriptor.Singleton<IAuthorizationHandler, AccessHandler>());
        services.AddSingleton<AccessCheck>();
        services.AddSingleton<AccessGate>();
        AddApplicationPolicies(services);
        return services;
    }

    private static void AddApplicationPolicies(IServiceCollection services)
    {
        services.AddSingleton<ApplicationRefusal>();
        services.AddSingleton<SignInPolicyCheck>();
        services.AddSingleton<FallbackPolicyNotice>();
        services.AddHostedService<SecurityStartup>();
    }

    private static void SetUpCookie(
        CookieAuthenticationOptions cookie, IOptions<LockServerOptions> server, SessionStore sessions)
    {
        cookie.Cookie = new PathScopedCookieBuilder { Name = CookieName, HttpOnly = true };
        cookie.ExpireTimeSpan = server.Value.SessionTime;
        cookie.SlidingExpiration = true;
        cookie.Events.OnValidatePrincipal = sessions.ValidateAsync;
    }
}
