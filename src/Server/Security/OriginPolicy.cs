using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;

namespace LockActors.Server.Security;

/// <summary>Checks the Origin header of state-changing requests against this server's own origin and the allowed
/// ones.</summary>
internal sealed class OriginPolicy(IOptions<LockServerOptions> options)
{
    /// <summary>Whether a request's origin is allowed. Clients other than browsers send none, and are
    /// allowed.</summary>
    public bool Allow(HttpRequest request)
    {
        var origin = request.Headers.Origin;
        return origin.Count == 0
            || (origin.Count == 1 && (origin[0] == $"{request.Scheme}://{request.Host}" || IsNamed(origin[0]!)));
    }

    /// <summary>Why a request is not allowed, and which header is missing if a proxy changed it.</summary>
    public static string WhyNot(HttpRequest request)
    {
        var origin = request.Headers.Origin.ToString();
        if (!Uri.TryCreate(origin, UriKind.Absolute, out var site))
        {
            return "The browser does not say which site this request is from. A proxy in front of this server must "
                + "keep the header Referrer-Policy of its answers.";
        }

        var isOtherHost = !site.Authority.Equals(request.Host.Value, StringComparison.OrdinalIgnoreCase);
        var isOtherScheme = site.Scheme != request.Scheme;
        var headers = (isOtherHost, isOtherScheme) switch
        {
            (true, true) => "the headers Host and X-Forwarded-Proto",
            (true, false) => "the header Host",
            _ => "the header X-Forwarded-Proto",
        };
        var trust = isOtherScheme
            ? ", and this server must trust it (ASPNETCORE_FORWARDEDHEADERS_ENABLED=true)"
            : "";
        return $"This request is from a page of {site.Scheme}://{site.Authority}, but it asked for "
            + $"{request.Scheme}://{request.Host}. If both are this server, the proxy in front of it must send "
            + $"{headers} as the browser sees them{trust}.";
    }

    private bool IsNamed(string origin) =>
        options.Value.AllowedOrigins.Contains(origin, StringComparer.OrdinalIgnoreCase);
}
