using System.ComponentModel;

namespace LockActors.Wire;

/// <summary>A current health problem of a lock service.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ServiceProblem
{
    /// <summary>The source of the problem: the name of a health check of <c>GET /health/ready</c>, <c>silo</c>,
    /// <c>master</c>, or the subject of a finding of the store check.</summary>
    public required string Check { get; init; }

    /// <summary>A human-readable description of the problem.</summary>
    public required string Reason { get; init; }

    /// <summary>For a finding of the store check, the id of its log event, which never changes. Otherwise null.
    /// </summary>
    public int? EventId { get; init; }
}
