using System.Text.Json.Serialization;

namespace LockActors.Monitoring;

/// <summary>Where callers waited for locks during a period, and for which holders.</summary>
public sealed record LockContention
{
    /// <summary>The start of the period.</summary>
    public DateTimeOffset From { get; init; }

    /// <summary>The end of the period's last step, which may not be over yet.</summary>
    public DateTimeOffset To { get; init; }

    /// <summary>The interval that each point covers: 1 or 15 minutes.</summary>
    [JsonPropertyName("stepMs")]
    public TimeSpan Step { get; init; }

    /// <summary>When a process last joined or left the service. Each keeps its history in memory, so data from before
    /// that time may be missing.</summary>
    public DateTimeOffset CompleteSince { get; init; }

    /// <summary>The key families, with the most time waited first.</summary>
    public IReadOnlyList<FamilyContention> Families { get; init; } = [];

    /// <summary>The members whose data is missing, because they did not respond or keep no contention history; null if
    /// there are none.</summary>
    public IReadOnlyList<string>? Unreachable { get; init; }

    /// <summary>The members that count no <c>failures</c> and no waits inside clients, because they need an upgrade;
    /// null if there are none.</summary>
    public IReadOnlyList<string>? Outdated { get; init; }

    /// <summary>The members that were declared dead during the period or later, whose history is lost; null if there
    /// are none.</summary>
    public IReadOnlyList<string>? Lost { get; init; }

    /// <summary>Whether the report has <c>failures</c>.</summary>
    public bool HasFailures { get; init; }
}
