using System.Text.Json.Serialization;

namespace LockActors.Monitoring;

/// <summary>The status of one Redis master of the lease store.</summary>
public sealed record StoreMaster
{
    /// <summary>The master's host and port.</summary>
    public required string EndPoint { get; init; }

    /// <summary>Whether the master responds.</summary>
    public bool Up { get; init; }

    /// <summary>The round-trip time of <c>PING</c>; null if the master did not respond.</summary>
    [JsonPropertyName("latencyMs")]
    public TimeSpan? Latency { get; init; }

    /// <summary>The master's uptime; null if it did not respond.</summary>
    [JsonPropertyName("runTimeMs")]
    public TimeSpan? RunTime { get; init; }

    /// <summary>Whether the server rejects writes because it has become a replica.</summary>
    public bool ReadOnly { get; init; }

    /// <summary>Whether the master's vote counts: it responds, accepts writes, and lacks no valid lease because of a
    /// restart.</summary>
    public bool Votes { get; init; }

    /// <summary>The time until a recently restarted master may vote again, unless it catches up before that.</summary>
    [JsonPropertyName("votesInMs")]
    public TimeSpan? VotesIn { get; init; }

    /// <summary>Whether a process is copying the leases of the other masters to this recently restarted one, which
    /// votes as soon as that is done.</summary>
    public bool CatchingUp { get; init; }

    /// <summary>Explains why a recently restarted master cannot vote, in the same words wherever it is
    /// reported.</summary>
    internal static string DescribeYoung(string endPoint, TimeSpan votesIn) =>
        $"{endPoint} started recently and may have lost leases, so it votes in {Show(votesIn)}";

    /// <summary>Explains why a single Redis grants nothing. Silos may prolong its grace period, or end that early.
    /// </summary>
    internal static string DescribeGracePeriod(string endPoint, TimeSpan left) =>
        $"{endPoint} restarted or failed over and may have lost leases, so it grants no lock for about {Show(left)}";

    private static string Show(TimeSpan duration)
    {
        var rounded = TimeSpan.FromSeconds(Math.Ceiling(duration.TotalSeconds));
        return $"{(int)rounded.TotalMinutes} min {rounded.Seconds} s";
    }
}
