using System.Text.Json.Serialization;

namespace LockActors.Monitoring;

/// <summary>One bucket of a duration histogram.</summary>
/// <param name="From">The inclusive lower bound.</param>
/// <param name="To">The exclusive upper bound.</param>
/// <param name="Count">The number of samples in the bucket.</param>
public sealed record DurationBucket(
    [property: JsonPropertyName("fromMs")] TimeSpan From,
    [property: JsonPropertyName("toMs")] TimeSpan To,
    long Count);
