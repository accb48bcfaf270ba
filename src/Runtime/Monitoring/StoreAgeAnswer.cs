using System.Text.Json.Serialization;

namespace LockActors.Monitoring;

/// <summary>The response to <c>GET /v1/store-age</c>.</summary>
internal sealed record StoreAgeAnswer
{
    /// <inheritdoc cref="LockCluster.StoreAge"/>
    [JsonPropertyName("storeAgeMs")]
    public TimeSpan? StoreAge { get; init; }
}
