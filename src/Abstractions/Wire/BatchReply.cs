namespace LockActors.Wire;

/// <summary>The answer to one call of <c>POST /v1/batch</c>: what the same call gets by itself. Each is a line of its
/// own.</summary>
public sealed record BatchReply
{
    /// <summary>The media type of such lines: <c>application/x-ndjson</c>.</summary>
    public const string MediaType = "application/x-ndjson";

    /// <summary>The place of the call in the request, from 0.</summary>
    public int Call { get; init; }

    /// <summary>The HTTP status.</summary>
    public required int Status { get; init; }

    /// <summary>The answer to an acquire.</summary>
    public AcquireAnswer? Acquire { get; init; }

    /// <summary>The answer to a release.</summary>
    public ReleaseAnswer? Release { get; init; }

    /// <summary>Why the call was refused.</summary>
    public WireProblem? Problem { get; init; }

    /// <summary>With status 429, what the header <c>Retry-After</c> says of a single request.</summary>
    public long? RetryAfterMs { get; init; }
}
