using System.ComponentModel;

namespace LockActors.Wire;

/// <summary>The response to <c>GET /v1/session</c>: the caller's identity and permissions.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SessionAnswer
{
    /// <summary>The name of the API key or of the application's user; <c>anyone</c> if there is neither.</summary>
    public required string Name { get; init; }

    /// <summary><c>read</c>, <c>lock</c> or <c>admin</c>.</summary>
    public required string Role { get; init; }

    /// <summary>The key prefixes of the locks that the caller may see; empty for all locks.</summary>
    public IReadOnlyList<string> Prefixes { get; init; } = [];

    /// <summary>Whether this is a browser session, which <c>POST /logout</c> ends.</summary>
    public bool CanLogOut { get; init; }
}
