using System.ComponentModel;
using LockActors.Monitoring;

namespace LockActors.Wire;

/// <summary>The response to <c>GET /v1/overview</c>. For an API key with prefixes, it counts only the locks under those
/// prefixes, and omits the statistics that exist only for the whole service.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record OverviewAnswer
{
    /// <summary>When the statistics were collected, by the wall clock of the responding process.</summary>
    public required DateTimeOffset At { get; init; }

    /// <summary>The prefixes that the counts are limited to; null if they cover all locks.</summary>
    public IReadOnlyList<string>? Prefixes { get; init; }

    /// <summary>The number of held locks.</summary>
    public required int Held { get; init; }

    /// <summary>The number of waiting requests.</summary>
    public required int Waiting { get; init; }

    /// <summary>The number of locks that have waiters.</summary>
    public required int Contended { get; init; }

    /// <summary>When counting of grants and losses began: the start time of the longest-running process. Null for a key
    /// with prefixes.</summary>
    public DateTimeOffset? Since { get; init; }

    /// <summary>Grants per second over the last 10 s. Null for a key with prefixes.</summary>
    public double? GrantsPerSecond { get; init; }

    /// <summary>The total number of grants. Null for a key with prefixes.</summary>
    public long? Grants { get; init; }

    /// <summary>The wait times of the requests granted in the last 5 to 6 minutes. Null for a key with
    /// prefixes.</summary>
    public DurationSummary? Wait { get; init; }

    /// <summary>The hold times of the leases released in the last 5 to 6 minutes. Null for a key with
    /// prefixes.</summary>
    public DurationSummary? Hold { get; init; }

    /// <summary>Counts of the leases that ended without being released. Null for a key with prefixes.</summary>
    public LossCounts? Losses { get; init; }

    /// <summary>Counts of the requests that ended without acquiring the lock. Null for a key with prefixes.</summary>
    public FailureCounts? Failures { get; init; }

    /// <summary>A time series of the last 5 minutes in intervals of 5 s, oldest first. Null for a key with
    /// prefixes.</summary>
    public IReadOnlyList<OverviewPoint>? Points { get; init; }

    /// <summary>The members that did not respond and are missing from the statistics; null if all responded.</summary>
    public IReadOnlyList<string>? Unreachable { get; init; }

    /// <summary>Converts the statistics of the whole service to their HTTP representation.</summary>
    /// <param name="overview">The statistics.</param>
    public static OverviewAnswer Of(LockOverview overview)
    {
        ArgumentNullException.ThrowIfNull(overview);
        return new OverviewAnswer
        {
            At = overview.At,
            Held = overview.Held,
            Waiting = overview.Waiting,
            Contended = overview.Contended,
            Since = overview.Since,
            GrantsPerSecond = overview.GrantsPerSecond,
            Grants = overview.Grants,
            Wait = overview.Wait,
            Hold = overview.Hold,
            Losses = overview.Losses,
            Failures = overview.Failures,
            Points = overview.Points,
            Unreachable = overview.Unreachable,
        };
    }
}
