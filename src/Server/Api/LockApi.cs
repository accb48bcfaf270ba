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

/// <summary>The endpoints under <c>/v1/locks</c>. Each request is fully validated before the lock service is
/// called.</summary>
internal sealed partial class LockApi(
    ILockService service,
    TenantQuotaEnforcer tenants,
    BodyReader bodies,
    RenewalGate renewalGate,
    TimeProvider time,
    IOptions<LockServerOptions> options,
    IOptions<RateLimiterOptions> rate,
    ILogger<LockApi> log,
    ILoggerFactory logs,
    IHostApplicationLifetime? lifetime = null,
    IPeerVersions? releases = null)
{
    private readonly ILogger _audit = logs.CreateLogger(AuditLog.Category);
    private readonly TimeProvider? _serviceClock = service.Find<IHasOwnClock>()?.OwnClock;
    private readonly TimeSpan _maxHold = options.Value.MaxHold;
    private readonly CancellationToken _stopping = lifetime?.ApplicationStopping ?? CancellationToken.None;

    /// <summary>The time on the clock from which the lock service's replies count.</summary>
    private TimeSpan ServiceNow => (_serviceClock ?? time).Monotonic();

    /// <summary>Returns the request id to use with the lock service.</summary>
    private RequestId IdOf(ApiKeyEntry caller, RequestId sent) => PassesIdsUnchanged ? sent : caller.Bind(sent);

    /// <summary>Returns the request's lock key, or null after writing an error response.</summary>
    internal static async ValueTask<LockKey?> KeyOfAsync(HttpContext context)
    {
        var raw = KeyMaskingRequestFeature.KeyOf(context);
        if (raw is { Error: null })
        {
            return raw.Key;
        }

        await context.Response
            .WriteProblemAsync(new LimitViolation("key", raw?.Error ?? "key is missing in the path of the request."))
            .ConfigureAwait(false);
        return null;
    }

    /// <summary>Returns the request's lock key and body, or null after writing an error response.</summary>
    private async ValueTask<(LockKey Key, T Body)?> ReadAsync<T>(
        HttpContext context, JsonTypeInfo<T> type, int maxBytes = BodyReader.MaxBytes)
        where T : class
    {
        return await KeyOfAsync(context).ConfigureAwait(false) is { } key
            && await ReadBodyAsync(context, type, maxBytes).ConfigureAwait(false) is { } body ? (key, body) : null;
    }

    /// <summary>Returns the request's body, or null after writing an error response.</summary>
    private async ValueTask<T?> ReadBodyAsync<T>(HttpContext context, JsonTypeInfo<T> type, int maxBytes)
        where T : class
    {
        var (body, refusal) = await bodies.ReadAsync(context.Request, type, maxBytes).ConfigureAwait(false);
        if (body is not null && QueryStringValidator.Find(context.Request, body) is { } conflict)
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
