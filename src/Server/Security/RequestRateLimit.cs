using System.Diagnostics.Metrics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Threading.RateLimiting;
using LockActors.Server.Requests;
using LockActors.Wire;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.RateLimiting;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Server.Security;

/// <summary>The rate limit on each caller's requests per second. A long poll counts once, on arrival. Requests that
/// renew or end a lease are exempt: rejecting them would lose held locks and make waiters poll for longer.</summary>
internal static class RequestRateLimit
{
    /// <summary>Endpoint metadata that exempts renewals, releases and reports of waits from the limit.</summary>
    public static readonly object Exempt = new();

    private const int Network = 8;

    public static PartitionedRateLimiter<HttpContext> Create(int perSecond) =>
        PartitionedRateLimiter.Create<HttpContext, string>(context => TryExempt(context)
            ? RateLimitPartition.GetNoLimiter("")
            : RateLimitPartition.GetTokenBucketLimiter(CallerOf(context), _ => new TokenBucketRateLimiterOptions
            {
                TokenLimit = perSecond,
                TokensPerPeriod = Math.Max(perSecond / 10, 1),
                ReplenishmentPeriod = TimeSpan.FromSeconds(Math.Max(perSecond / 10, 1) / (double)perSecond),
            }));

    /// <summary>Counts each acquire of a batch as a request.</summary>
    /// <returns>How many of them may run.</returns>
    public static int Admit(PartitionedRateLimiter<HttpContext>? limiter, HttpContext context, int acquires)
    {
        // An application's own limiter has already counted the batch as one request.
        var counted = limiter is null || context.Items.ContainsKey(Exempt) ? 0 : 1;
        return counted + TakeMore(limiter, context, acquires - counted);
    }

    /// <summary>Exempts a request once, and only if its caller may hold locks.</summary>
    private static bool TryExempt(HttpContext context) =>
        context.GetEndpoint()?.Metadata.Contains(Exempt) == true
        && context.Features.Get<CallerIdentity>() is { Entry.Role: >= ApiRole.Lock }
        && context.Items.TryAdd(Exempt, null);

    private static int TakeMore(PartitionedRateLimiter<HttpContext>? limiter, HttpContext context, int more)
    {
        if (limiter is null)
        {
            return more;
        }

        while (more > 0)
        {
            var left = limiter.GetStatistics(context)?.CurrentAvailablePermits ?? 0;
            more = (int)Math.Min(more, left);
            using var lease = more > 0 ? limiter.AttemptAcquire(context, more) : null;
            if (lease is { IsAcquired: true })
            {
                return more;
            }
        }

        return 0;
    }

    public static ValueTask WriteProblemAsync(OnRejectedContext rejected, CancellationToken cancellationToken)
    {
        var after = rejected.Lease.TryGetMetadata(MetadataName.RetryAfter, out var wait)
            ? wait
            : TimeSpan.FromSeconds(1);
        var seconds = Math.Max((long)Math.Ceiling(after.TotalSeconds), 1);
        var response = rejected.HttpContext.Response;
        response.Headers.RetryAfter = seconds.ToString(CultureInfo.InvariantCulture);
        return new ValueTask(response.WriteProblemAsync(Refusal(rejected.HttpContext, seconds)));
    }

    /// <summary>Counts a rate-limited request, and returns its error.</summary>
    public static ApiError Refusal(HttpContext context, long seconds = 1)
    {
        var caller = context.Features.Get<CallerIdentity>()?.Entry.Name;

        // A meter returns its existing counter.
        var limited = LockMeter.Of(context.RequestServices.GetService<IMeterFactory>()).CreateCounter<long>(
            "lockactors.requests.limited", "{request}", "Requests rejected by their caller's rate limit.");
        limited.Add(1, KeyValuePair.Create<string, object?>("lock.caller", caller));
        return new(StatusCodes.Status429TooManyRequests, $"Too many requests; retry in {seconds} s.");
    }

    /// <summary>Returns the caller's address. For IPv6 it is the /64 network, because each host gets a whole
    /// one.</summary>
    public static string AddressOf(HttpContext context)
    {
        var address = context.Connection.RemoteIpAddress ?? IPAddress.None;
        return address is { AddressFamily: AddressFamily.InterNetworkV6, IsIPv4MappedToIPv6: false }
            ? Convert.ToHexString(address.GetAddressBytes().AsSpan(0, Network))
            : address.MapToIPv4().ToString();
    }

    private static string CallerOf(HttpContext context) =>
        context.Features.Get<CallerIdentity>() is { Entry: var entry } && entry != CallerIdentity.Anyone
            ? $"key {ApiKeyIdentityComparer.NameOf(entry)}"
            : AddressOf(context);
}
