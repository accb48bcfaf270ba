using System.Text.Json.Serialization;

namespace LockActors.Monitoring;

/// <summary>Statistics for a whole lock service.</summary>
public sealed record LockOverview
{
    /// <summary>The interval that each of the <see cref="Points"/> covers: 5 s.</summary>
    public static readonly TimeSpan PointLength = TimeSpan.FromSeconds(5);

    /// <summary>The period that <see cref="Points"/>, <see cref="Wait"/> and <see cref="Hold"/> cover: 5
    /// minutes.</summary>
    public static readonly TimeSpan Window = TimeSpan.FromMinutes(5);

    /// <summary>When the statistics were collected, by the wall clock of the responding process.</summary>
    public required DateTimeOffset At { get; init; }

    /// <summary>When counting began: the start time of the longest-running process.</summary>
    public required DateTimeOffset Since { get; init; }

    /// <summary>The number of held locks.</summary>
    public int Held { get; init; }

    /// <summary>The number of waiting requests.</summary>
    public int Waiting { get; init; }

    /// <summary>The number of locks that have waiters.</summary>
    public int Contended { get; init; }

    /// <summary>Grants per second over the last 10 s.</summary>
    public double GrantsPerSecond { get; init; }

    /// <summary>The total number of grants.</summary>
    public long Grants { get; init; }

    /// <summary>The wait times of the requests granted in the last 5 to 6 minutes.</summary>
    public DurationSummary Wait { get; init; } = DurationSummary.Empty;

    /// <summary>The hold times of the leases released in the last 5 to 6 minutes.</summary>
    public DurationSummary Hold { get; init; } = DurationSummary.Empty;

    /// <summary>Counts of the leases that ended without being released.</summary>
    public LossCounts Losses { get; init; } = new(0, 0, 0);

    /// <summary>Counts of the requests that ended without acquiring the lock.</summary>
    public FailureCounts Failures { get; init; } = new(0, 0, 0, 0);

    /// <summary>A time series of the last 5 minutes in intervals of <see cref="PointLength"/>, oldest first.</summary>
    public IReadOnlyList<OverviewPoint> Points { get; init; } = [];

    /// <summary>The members that did not respond and are missing from the statistics; null if all responded.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Unreachable { get; init; }
}
