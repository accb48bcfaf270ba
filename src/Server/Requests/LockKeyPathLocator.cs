using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Routing.Patterns;

namespace LockActors.Server.Requests;

/// <summary>Finds where the key begins in a request target: after the path base, the prefix of a mapped lock server,
/// and <c>/v1/locks/</c>.</summary>
internal sealed class LockKeyPathLocator(EndpointDataSource endpoints)
{
    private (IReadOnlyList<Endpoint>? Of, RoutePattern[] Patterns) _known = (null, []);

    /// <summary>Returns the index of the key in a path, or -1 if the path names no lock.</summary>
    /// <param name="path">The path as it was sent.</param>
    /// <param name="pathBase">The path base of the application, decoded.</param>
    /// <param name="start">Where the path begins below the path base.</param>
    public int KeyIn(string path, string pathBase, out int start)
    {
        start = After(path, 0, pathBase);
        if (start > 0 && KeyFrom(path, start) is >= 0 and var below)
        {
            return below;
        }

        // A proxy may already have removed the path base.
        start = 0;
        return KeyFrom(path, start);
    }

    private int KeyFrom(string path, int start)
    {
        foreach (var pattern in Patterns())
        {
            var at = start;
            foreach (var segment in pattern.PathSegments)
            {
                var wanted = segment.Parts is [RoutePatternLiteralPart literal] ? literal.Content : null;
                at = at < 0 ? at : AfterSegment(path, at, wanted);
            }

            if (at >= 0 && at < path.Length)
            {
                return at + 1;
            }
        }

        return -1;
    }

    private RoutePattern[] Patterns()
    {
        // The data source returns a new list after a change.
        var now = endpoints.Endpoints;
        if (_known.Of != now)
        {
            _known = (now, [.. now.OfType<RouteEndpoint>()
                .Where(static endpoint => endpoint.Metadata.GetMetadata<LockListEndpointMarker>() is not null)
                .Select(static endpoint => endpoint.RoutePattern)]);
        }

        return _known.Patterns;
    }

    private static int After(string path, int at, string pathBase)
    {
        foreach (var segment in pathBase.Split('/', StringSplitOptions.RemoveEmptyEntries))
        {
            at = at < 0 ? at : AfterSegment(path, at, segment);
        }

        return at;
    }

    /// <summary>Returns the end of a path segment, or -1 if it does not match.</summary>
    /// <param name="at">The index of the slash before the segment.</param>
    /// <param name="wanted">The expected segment, decoded; null for any.</param>
    private static int AfterSegment(string path, int at, string? wanted)
    {
        if (at >= path.Length || path[at] != '/')
        {
            return -1;
        }

        var slash = path.IndexOf('/', at + 1);
        var end = slash < 0 ? path.Length : slash;
        var segment = path.AsSpan((at + 1)..end);
        var matches = wanted is null ? segment.Length > 0 : Matches(segment, wanted);
        return matches ? end : -1;
    }

    private static bool Matches(ReadOnlySpan<char> segment, string wanted) =>
        (segment.Contains('%') ? Uri.UnescapeDataString(segment) : segment)
            .Equals(wanted, StringComparison.OrdinalIgnoreCase);
}
