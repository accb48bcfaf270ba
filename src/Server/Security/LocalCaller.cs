using System.Net;
using Microsoft.AspNetCore.Http;

namespace LockActors.Server.Security;

/// <summary>Whether a request comes from this machine: all that a server without API keys serves, however it is
/// packaged. The connection tells, at both its ends; where the server listens is no proof, for other endpoints may be
/// configured, and a proxy may stand in front.</summary>
internal static class LocalCaller
{
    private const string NoKeys = "This server has no API keys, so it accepts only requests from its own machine. ";

    private const string Help = "Configure API keys (Auth:KeyFile, LockServerOptions.Keys), or allow every client "
        + "(Auth:Open, --open, LockServerOptions.Open).";

    /// <summary>What proxies add to the requests of others. The last ones are what the middleware for forwarded headers
    /// leaves of them.</summary>
    private static readonly string[] OfProxies =
        ["X-Forwarded-", "Forwarded", "Via", "X-Real-IP", "CF-Connecting-IP", "X-Original-"];

    /// <summary>Why a request does not count as one from this machine; null when it does.</summary>
    public static string? WhyNot(HttpContext context)
    {
        var local = context.Connection.LocalIpAddress;
        var remote = context.Connection.RemoteIpAddress;
        if (!IsThisMachine(local, remote))
        {
            return $"{NoKeys}This request came from another machine, or not over loopback. {Help}";
        }

        foreach (var (header, _) in context.Request.Headers)
        {
            if (KnownAs(header) is { } known)
            {
                return $"{NoKeys}The header {known} shows that a proxy forwarded this request. {Help}";
            }
        }

        return IsNameOfThisMachine(context.Request.Host.Host)
            ? null
            : $"{NoKeys}The host name must be localhost, 127.0.0.1 or [::1], which prevents DNS rebinding by web "
                + $"pages. {Help}";
    }

    /// <summary>Without any address it is a Unix socket, or a server within the process.</summary>
    private static bool IsThisMachine(IPAddress? local, IPAddress? remote) =>
        local is null || remote is null ? local == remote : IsLoopback(local) && IsLoopback(remote);

    private static bool IsLoopback(IPAddress address) =>
        IPAddress.IsLoopback(address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address);

    /// <summary>The name by which a header of proxies is known here, for what was sent is not repeated; null for any
    /// other header.</summary>
    private static string? KnownAs(string header)
    {
        foreach (var known in OfProxies)
        {
            if (Matches(header, known))
            {
                return known.EndsWith('-') ? $"{known}..." : known;
            }
        }

        return null;
    }

    private static bool Matches(string header, string known) => known.EndsWith('-')
        ? header.StartsWith(known, StringComparison.OrdinalIgnoreCase)
        : header.Equals(known, StringComparison.OrdinalIgnoreCase);

    private static bool IsNameOfThisMachine(string host) =>
        host.Equals("localhost", StringComparison.OrdinalIgnoreCase)
        || (IPAddress.TryParse(host, out var address) && IsLoopback(address));
}
