using Microsoft.AspNetCore.Http;

namespace LockActors.Server.Requests;

/// <summary>Marks an endpoint of a lock server, and tells below which path the server is mapped.</summary>
/// <param name="PrefixSegments">How many segments of the path stand before the server's own.</param>
internal sealed record ServerRoot(int PrefixSegments)
{
    /// <summary>The name under which a session, and each of its requests, has the path of its cookies.</summary>
    public const string CookiePath = "lockactors-cookie-path";

    /// <summary>The path below which the server of a request is mapped, with the application's path base; empty at the
    /// root.</summary>
    public static PathString Of(HttpContext context) => context.Request.PathBase + PrefixOf(context);

    /// <summary>The path of a request below the one at which its server is mapped.</summary>
    public static PathString RestOf(HttpContext context) =>
        new(context.Request.Path.Value?[(PrefixOf(context).Value?.Length ?? 0)..]);

    /// <summary>The path for cookies, which other pages of the host do not get. If a proxy took off a prefix, the page
    /// of the login still has it, and the session remembers it.</summary>
    public static string CookiePathOf(HttpContext context)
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
        var isOurs = path.Length > 0
            ? folder.EndsWith(path, StringComparison.Ordinal)
            : HttpMethods.IsPost(context.Request.Method) && page[folder.Length..] == context.Request.Path.Value;
        path = isOurs && !folder.Contains(';', StringComparison.Ordinal) ? folder : path;
        return path.Length > 0 ? path : "/";
    }

    /// <summary>The way from the page that is asked for to the first page of the server, as a relative URL: a proxy may
    /// have taken off a prefix that browsers see.</summary>
    public static string WayFrom(HttpContext context)
    {
        var steps = RestOf(context).Value?.Count(static letter => letter == '/') ?? 0;
        var root = Of(context).ToUriComponent();
        return steps switch
        {
            // Without its slash at the end, the server's own path is a page of the folder above.
            0 => $"./{root[(root.LastIndexOf('/') + 1)..]}/",
            1 => "./",
            _ => string.Concat(Enumerable.Repeat("../", steps - 1)),
        };
    }

    private static PathString PrefixOf(HttpContext context)
    {
        var left = context.GetEndpoint()?.Metadata.GetMetadata<ServerRoot>()?.PrefixSegments ?? 0;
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
