using System.ComponentModel;

namespace LockActors.Wire;

/// <summary>The response to <c>GET /health/live</c> and <c>GET /health/ready</c>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record HealthAnswer
{
    /// <summary><c>live</c>, <c>ready</c> or <c>notReady</c>.</summary>
    public required string Status { get; init; }

    /// <summary>Why the server is not ready: <c>draining</c>, or the names of the failing health checks.</summary>
    public IReadOnlyList<string>? Failing { get; init; }

    /// <summary>A human-readable reason for each failing check. It names the lease store's servers, so it is only sent
    /// to callers that may read <c>/v1/cluster</c>.</summary>
    public IReadOnlyDictionary<string, string>? Reasons { get; init; }

    /// <summary>The subjects in which the store check finds an error although the server is ready, such as
    /// <c>eviction</c>; null if there are none.</summary>
    public IReadOnlyList<string>? Degraded { get; init; }
}
