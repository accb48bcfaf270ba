using System.ComponentModel;

namespace LockActors.Wire;

/// <summary>The response to one call of <c>POST /v1/batch</c>, equal to the response to the same call sent alone. Each
/// is one line of JSON.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record BatchReply
{
    /// <summary>The media type of the batch response: <c>application/x-ndjson</c>.</summary>
    public const string MediaType = "application/x-ndjson";

    /// <summary>The zero-based index of the call in the request.</summary>
    public int Call { get; init; }

    /// <summary>The HTTP status.</summary>
    public required int Status { get; init; }

    /// <summary>The response to an acquire.</summary>
    public AcquireAnswer? Acquire { get; init; }

    /// <summary>The response to a release.</summary>
    public ReleaseAnswer? Release { get; init; }

    /// <summary>The response to a report of waits.</summary>
    public WaitsAnswer? Waits { get; init; }

    /// <summary>Why the call was refused.</summary>
    public WireProblem? Problem { get; init; }

    /// <summary>With status 429, the delay that a single request would get in its <c>Retry-After</c> header.</summary>
    public long? RetryAfterMs { get; init; }
}
