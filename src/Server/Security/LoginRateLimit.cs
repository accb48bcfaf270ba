using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.RateLimiting;
using Microsoft.Extensions.Options;

namespace LockActors.Server.Security;

/// <summary>The rate limit on login attempts from one address.</summary>
internal sealed class LoginRateLimit(IOptions<LockServerOptions> options) : IRateLimiterPolicy<string>
{
    public const string Name = "LockActors.Login";

    public Func<OnRejectedContext, CancellationToken, ValueTask>? OnRejected => RequestRateLimit.WriteProblemAsync;

    public RateLimitPartition<string> GetPartition(HttpContext httpContext) =>
        RateLimitPartition.GetFixedWindowLimiter(RequestRateLimit.AddressOf(httpContext), _ => new()
        {
            PermitLimit = options.Value.LoginsPerMinute,
            Window = TimeSpan.FromMinutes(1),
        });
}
