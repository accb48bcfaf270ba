using Microsoft.AspNetCore.Http;

namespace LockActors.Server.Requests;

/// <summary>Adds the browser security headers of every lock server response.</summary>
internal static class SecurityHeaders
{
    /// <summary>Allows only resources from this server, no inline code, and no framing.</summary>
    private const string Policy = "default-src 'self'; object-src 'none'; base-uri 'none'; form-action 'self'; "
        + "frame-ancestors 'none'";

    public static void Add(HttpContext context)
    {
        var headers = context.Response.Headers;
        headers.ContentSecurityPolicy = Policy;
        headers.XContentTypeOptions = "nosniff";
        headers.XFrameOptions = "DENY";

        // Other sites get no referrer. With "no-referrer", browsers would submit forms such as the login with the
        // Origin "null", which is rejected.
        headers["Referrer-Policy"] = "same-origin";
        headers["Cross-Origin-Opener-Policy"] = "same-origin";
        headers["Cross-Origin-Resource-Policy"] = "same-origin";

        // Responses are snapshots, and some contain a secret. Cacheable responses override this.
        headers.CacheControl = "no-store";
    }
}
