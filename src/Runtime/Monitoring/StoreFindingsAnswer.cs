namespace LockActors.Monitoring;

/// <summary>The response to <c>GET /v1/store-findings</c>.</summary>
internal sealed record StoreFindingsAnswer
{
    /// <inheritdoc cref="LockCluster.Findings"/>
    public IReadOnlyList<StoreFinding>? Findings { get; init; }
}
