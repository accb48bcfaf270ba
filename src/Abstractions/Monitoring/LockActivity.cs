using System.Text.Json.Serialization;

namespace LockActors.Monitoring;

/// <summary>The recent events and timing statistics of one lock.</summary>
public sealed record LockActivity
{
    /// <summary>The maximum number of events retained for a lock: 100.</summary>
    public const int MaxEvents = 100;

    /// <summary>The lock key.</summary>
    public required string Key { get; init; }

    /// <summary>The most recent events, newest first; at most 100.</summary>
    public IReadOnlyList<LockEvent> Events { get; init; } = [];

    /// <summary>How long leases were held until they were released.</summary>
    public DurationSummary Hold { get; init; } = DurationSummary.Empty;

    /// <summary>How long requests waited until they were granted.</summary>
    public DurationSummary Wait { get; init; } = DurationSummary.Empty;

    /// <summary>A suggested TTL based on the measured hold times: the 99.9th percentile plus 50% (at least 1 s),
    /// rounded up to whole seconds. The margin allows one renewal, due at a third of the TTL, to be missed. On silos
    /// with a store, it also outlasts the detection of a crashed silo. Holds that were renewed count only if there are
    /// no others. Null if there are no samples.</summary>
    [JsonPropertyName("suggestedTtlMs")]
    public TimeSpan? SuggestedTtl { get; init; }
}
