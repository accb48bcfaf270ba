using System.Text.Json.Serialization;

namespace LockActors.Monitoring;

/// <summary>A histogram of measured durations, with its percentiles. Percentiles are upper bounds, at most 12.5% too
/// high.</summary>
public sealed record DurationSummary
{
    /// <summary>A summary without samples.</summary>
    public static DurationSummary Empty { get; } = new();

    /// <summary>The number of samples.</summary>
    public long Count { get; init; }

    /// <summary>The median duration.</summary>
    [JsonPropertyName("p50Ms")]
    public TimeSpan P50 { get; init; }

    /// <summary>The 99th percentile of the durations.</summary>
    [JsonPropertyName("p99Ms")]
    public TimeSpan P99 { get; init; }

    /// <summary>The 99.9th percentile of the durations.</summary>
    [JsonPropertyName("p999Ms")]
    public TimeSpan P999 { get; init; }

    /// <summary>The longest duration.</summary>
    [JsonPropertyName("maxMs")]
    public TimeSpan Max { get; init; }

    /// <summary>The non-empty buckets of the histogram, shortest first.</summary>
    public IReadOnlyList<DurationBucket> Buckets { get; init; } = [];
}
