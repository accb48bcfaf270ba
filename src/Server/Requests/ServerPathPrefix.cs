using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace LockActors.Server.Requests;

/// <summary>Endpoint metadata that marks a lock server's endpoint, and locates the path prefix under which the server
/// is mapped.</summary>
/// <param name="PrefixSegments">The number of path segments in the prefix.</param>
internal sealed record ServerPathPrefix(int PrefixSegments)
{
    /// <summary>The key under which a session and its requests store the cookie path.</summary>
    public const string CookiePath = "lockactors-cookie-path";

    /// <summary>The path below which the server of a request is mapped, with the application's path base; empty at the
    /// root.</summary>
    public static PathString Of(HttpContext context) => context.Request.PathBase + PrefixOf(context);

    /// <summary>The path of a request below the one at which its server is mapped.</summary>
    public static PathString RestOf(HttpContext context) =>
        new(context.Request.Path.Value?[(PrefixOf(context).Value?.Length ?? 0)..]);

    /// <summary>Returns the cookie path, which keeps the cookies from the host's other pages. If a proxy removed or
    /// renamed a prefix, it is recovered from the login page's URL and stored in the session.</summary>
    /// <param name="context">The request.</param>
    /// <param name="isFromLoginPage">Whether the request is known to come from the server's own login page.</param>
    public static string CookiePathOf(HttpContext context, bool isFromLoginPage = false)
    {
        if (context.Items[CookiePath] is string ofSession)
        {
            return ofSession;
        }

        var path = Of(context).ToUriComponent();
        var page = Uri.TryCreate(context.Request.Headers.Referer, UriKind.Absolute, out var url)
            ? url.AbsolutePath
            : "/";
        var folder = page[..page.LastIndexOf('/')];
        var postsToItself =
            HttpMethods.IsPost(context.Request.Method) && page[folder.Length..] == RestOf(context).Value;
        var isOurs = path.Length > 0
            ? folder.EndsWith(path, StringComparison.Ordinal) || (isFromLoginPage && postsToItself)
            : postsToItself;
        path = isOurs && !folder.Contains(';', StringComparison.Ordinal) ? folder : path;
        return path.Length > 0 ? path : "/";
    }

    /// <summary>Returns the relative URL from the requested page to the server's root. It is relative because a proxy
    /// may have removed a prefix that the browser sees.</summary>
    public static string RelativeRootOf(HttpContext context)
    {
        var steps = RestOf(context).Value?.Count(static letter => letter == '/') ?? 0;
        var root = Of(context).ToUriComponent();
        return steps switch
        {
            0 when HasLostItsSlash(context) => "./",

            // Without a trailing slash, the browser treats the server's root as a page in the parent folder.
            0 => $"./{root[(root.LastIndexOf('/') + 1)..]}/",
            1 => "./",
            _ => string.Concat(Enumerable.Repeat("../", steps - 1)),
        };
    }

    /// <summary>Whether the application has rewritten the path that the browser has asked for.</summary>
    public static bool IsRewritten(HttpContext context) => !WasAskedAs(context, context.Request.Path.ToUriComponent());

    /// <summary>Whether the application has rewritten a path that the browser sees with a trailing slash.</summary>
    private static bool HasLostItsSlash(HttpContext context) =>
        WasAskedAs(context, $"{context.Request.Path.ToUriComponent()}/");

    private static bool WasAskedAs(HttpContext context, string end) => context.Features.Get<IHttpRequestFeature>()
        ?.RawTarget.Split('?')[0].EndsWith(end, StringComparison.OrdinalIgnoreCase) == true;

    private static PathString PrefixOf(HttpContext context)
    {
        var left = context.GetEndpoint()?.Metadata.GetMetadata<ServerPathPrefix>()?.PrefixSegments ?? 0;
        var path = context.Request.Path.Value ?? "";
        var end = 0;
        for (; left > 0 && end < path.Length; left--)
        {
            var slash = path.IndexOf('/', end + 1);
            end = slash < 0 ? path.Length : slash;
        }

        return new(path[..end]);
    }
}
