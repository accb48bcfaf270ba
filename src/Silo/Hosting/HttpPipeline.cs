using LockActors.Server.Security;
using LockActors.Silo.Settings;
using LockActors.Wire;
using Microsoft.AspNetCore.Cors.Infrastructure;
using Microsoft.AspNetCore.DataProtection;

namespace LockActors.Silo.Hosting;

/// <summary>Configures the middleware that every request passes through before it reaches the API.</summary>
internal static class HttpPipeline
{
    private static readonly TimeSpan HstsTime = TimeSpan.FromDays(365);

    public static void AddServices(IServiceCollection services, ServerSettings settings)
    {
        var protection = services.AddDataProtection().SetApplicationName("LockActors");
        if (settings.Auth.SessionKeys is { } folder)
        {
            protection.PersistKeysToFileSystem(new DirectoryInfo(folder));
        }
        else
        {
            protection.UseEphemeralDataProtectionProvider();
        }

        // The policies name their own scheme. Only the rate limiter needs the caller's identity before they run.
        services.AddAuthentication(options =>
            options.DefaultScheme = settings.Http.RequestsPerSecond > 0 ? AuthSchemes.Any : null);
        services.AddAuthorizationBuilder().SetFallbackPolicy(AccessRule.Read.ToPolicy());
        services.AddHsts(static hsts => hsts.MaxAge = HstsTime);
        services.AddCors(cors => cors.AddDefaultPolicy(policy => SetOrigins(policy, settings.Http.AllowedOrigins)));
        services.AddRateLimiter(limits =>
        {
            limits.OnRejected = RequestRateLimit.WriteProblemAsync;
            limits.GlobalLimiter = settings.Http.RequestsPerSecond is > 0 and var most
                ? RequestRateLimit.Create(most)
                : null;
        });
        services.AddHostFiltering(hosts =>
        {
            // LoopbackCallerCheck checks the host name for callers without an API key, and gives a more helpful error.
            hosts.AllowedHosts = ["*"];
            hosts.AllowEmptyHosts = false;
        });
    }

    public static void Use(WebApplication app, ServerSettings settings)
    {
        app.UseHostFiltering();
        if (settings.Http.Tls.IsOn)
        {
            app.UseHsts();
        }

        app.UseRouting();
        if (settings.Http.AllowedOrigins.Count > 0)
        {
            app.UseCors();
        }

        app.UseAuthentication();
        app.UseRateLimiter();
        app.UseAuthorization();
    }

    private static void SetOrigins(CorsPolicyBuilder policy, IReadOnlyList<string> origins) => policy
        .WithOrigins([.. origins])
        .WithMethods(HttpMethods.Get, HttpMethods.Post, HttpMethods.Delete)
        .WithHeaders("Authorization", "Content-Type", "Last-Event-ID", LockKeyHeader.Name);
}
