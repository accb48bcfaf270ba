using System.ComponentModel;
using System.Text.Json.Serialization;

namespace LockActors.Wire;

/// <summary>One call in the body of <c>POST /v1/batch</c>: an acquire, a release or a report of waits.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class BatchCall
{
    /// <summary>The lock key. Required.</summary>
    public string? Key { get; init; }

    /// <summary>The body of an acquire. It does not long-poll: a request that must wait is answered as queued, and
    /// keeps its position if it is then repeated as a single request.</summary>
    public AcquireBody? Acquire { get; init; }

    /// <summary>The body of a release.</summary>
    public ReleaseBody? Release { get; init; }

    /// <summary>The body of a report of the waits inside the client.</summary>
    public WaitsBody? Waits { get; init; }
}
