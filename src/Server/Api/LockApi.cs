using System.Text.Json.Serialization.Metadata;
using LockActors.Server.Requests;
using LockActors.Server.Security;
using LockActors.Wire;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.RateLimiting;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace LockActors.Server.Api;

/// <summary>The endpoints below <c>/v1/locks</c>. What a request wants is known before anything is asked of the
/// service.</summary>
internal sealed partial class LockApi(
    ILockService service,
    TenantLimits tenants,
    Bodies bodies,
    TimeProvider time,
    IOptions<LockServerOptions> options,
    IOptions<RateLimiterOptions> rate,
    ILogger<LockApi> log,
    ILoggerFactory logs,
    IHostApplicationLifetime? lifetime = null,
    IPeerVersions? releases = null)
{
    private readonly ILogger _audit = logs.CreateLogger(AuditLog.Category);
    private readonly TimeSpan _maxHold = options.Value.MaxHold;
    private readonly CancellationToken _stopping = lifetime?.ApplicationStopping ?? CancellationToken.None;

    /// <summary>The id by which the lock service knows a request. Beside a server of the first release it is the one
    /// that was sent, or a lock that one of them granted would stay held when the other one is asked to release
    /// it.</summary>
    private RequestId IdOf(ApiKeyEntry caller, RequestId sent) =>
        releases is { HaveFirst: true } ? sent : caller.Bind(sent);

    /// <summary>The key of a request; null after refusing it.</summary>
    internal static async ValueTask<LockKey?> KeyOfAsync(HttpContext context)
    {
        var raw = KeyedRequest.KeyOf(context);
        if (raw is { Error: null })
        {
            return raw.Key;
        }

        await context.Response
            .WriteProblemAsync(new LimitViolation("key", raw?.Error ?? "key is missing in the path of the request."))
            .ConfigureAwait(false);
        return null;
    }

    /// <summary>The key and the body of a request; null after refusing it.</summary>
    private async ValueTask<(LockKey Key, T Body)?> ReadAsync<T>(
        HttpContext context, JsonTypeInfo<T> type, int maxBytes = Bodies.MaxBytes)
        where T : class
    {
        return await KeyOfAsync(context).ConfigureAwait(false) is { } key
            && await ReadBodyAsync(context, type, maxBytes).ConfigureAwait(false) is { } body ? (key, body) : null;
    }

    /// <summary>The body of a request; null after refusing it.</summary>
    private async ValueTask<T?> ReadBodyAsync<T>(HttpContext context, JsonTypeInfo<T> type, int maxBytes)
        where T : class
    {
        var (body, refusal) = await bodies.ReadAsync(context.Request, type, maxBytes).ConfigureAwait(false);
        if (body is not null && QueryConflicts.Find(context.Request, body) is { } conflict)
        {
            body = null;
            refusal = ApiError.Of(conflict);
        }

        if (body is null)
        {
            await context.Response.WriteProblemAsync(refusal!).ConfigureAwait(false);
        }

        return body;
    }
}
