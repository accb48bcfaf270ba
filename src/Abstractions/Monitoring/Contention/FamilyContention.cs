using System.Text.Json.Serialization;

namespace LockActors.Monitoring;

/// <summary>The use of a family of similar lock keys during a period.</summary>
public sealed record FamilyContention
{
    /// <summary>The pattern of the keys, such as <c>orders/*</c>. It is empty for "other", which sums up the families
    /// that were too minor to keep apart.</summary>
    public required string Name { get; init; }

    /// <summary>True if the application has listed this pattern; null if it was derived from the keys.</summary>
    public bool? IsListed { get; init; }

    /// <summary>The number of grants.</summary>
    public long Grants { get; init; }

    /// <summary>The total time that callers spent in wait queues, with or without success.</summary>
    [JsonPropertyName("timeWaitedMs")]
    public TimeSpan TimeWaited { get; init; }

    /// <summary>The number of waits that timed out. A wait for a failing store is in <c>failures</c> instead.
    /// </summary>
    public long Timeouts { get; init; }

    /// <summary>The number of leases that expired, were revoked or were lost.</summary>
    public long Losses { get; init; }

    /// <summary>The wait times of the granted requests.</summary>
    public DurationSummary Wait { get; init; } = DurationSummary.Empty;

    /// <summary>The wait times of the requests that timed out, were cancelled or failed.</summary>
    public DurationSummary FailedWait { get => field ?? DurationSummary.Empty; init; }

    /// <summary>The wait times of <c>wait</c> and <c>failedWait</c> together; null in a report without
    /// <c>hasFailures</c>.</summary>
    public DurationSummary? AllWaits { get; init; }

    /// <summary>The other requests that ended without the lock; null in a report without <c>hasFailures</c>.</summary>
    public RequestFailures? Failures { get; init; }

    /// <summary>Why requests failed, the most frequent reason first.</summary>
    public IReadOnlyList<ContentionProblem> Problems { get => field ?? []; init; }

    /// <summary>The hold times of the released leases.</summary>
    public DurationSummary Hold { get; init; } = DurationSummary.Empty;

    /// <summary>The groups of holders, sorted by the waiting that they caused, and then by their time held.</summary>
    public IReadOnlyList<HolderContention> Holders { get; init; } = [];

    /// <summary>The worst holds that overlap the period, the most harmful first.</summary>
    public IReadOnlyList<ContentionIncident> Incidents { get; init; } = [];

    /// <summary>The most notable interval in which holds took much longer than usual; null if there is none.</summary>
    public HoldSlowdown? Slowdown { get; init; }

    /// <summary>One point for each step of the period, oldest first.</summary>
    public IReadOnlyList<ContentionPoint> Points { get; init; } = [];
}
