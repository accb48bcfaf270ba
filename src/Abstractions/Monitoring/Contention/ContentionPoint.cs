using System.Text.Json.Serialization;

namespace LockActors.Monitoring;

/// <summary>One step in the history of a key family.</summary>
/// <param name="TimeWaited">The total time that callers spent in wait queues.</param>
/// <param name="Releases">The number of released leases.</param>
/// <param name="TimeHeld">The total hold time of those leases.</param>
public readonly record struct ContentionPoint(
    [property: JsonPropertyName("timeWaitedMs")] TimeSpan TimeWaited,
    long Releases,
    [property: JsonPropertyName("timeHeldMs")] TimeSpan TimeHeld)
{
    /// <summary>The number of grants.</summary>
    public long Grants { get; init; }

    /// <summary>The number of waits that timed out, apart from those for <c>LongHeld</c> keys.</summary>
    public long Timeouts { get; init; }

    /// <summary>The number of requests that failed because of the store, a silo or overload.</summary>
    public long Unavailable { get; init; }

    /// <summary>The number of requests that were rejected.</summary>
    public long Rejected { get; init; }

    internal long Requests => Grants + Timeouts + Unavailable + Rejected;

    internal TimeSpan MeanHold => TimeHeld / Math.Max(1, Releases);

    internal ContentionPoint Plus(ContentionPoint other) =>
        new(TimeWaited + other.TimeWaited, Releases + other.Releases, TimeHeld + other.TimeHeld)
        {
            Grants = Grants + other.Grants,
            Timeouts = Timeouts + other.Timeouts,
            Unavailable = Unavailable + other.Unavailable,
            Rejected = Rejected + other.Rejected,
        };
}
