using System.Text.Json.Serialization;

namespace LockActors.Monitoring;

/// <summary>An interval in which the locks of a family were held much longer than in the rest of the period. It shows
/// work that became slow even if no caller had to wait for it.</summary>
/// <param name="From">The start of the interval.</param>
/// <param name="To">The end of the interval.</param>
/// <param name="Holds">How many holds ended in it.</param>
/// <param name="MeanHold">Their mean length.</param>
/// <param name="UsualHold">The mean length of holds at other times.</param>
public sealed record HoldSlowdown(
    DateTimeOffset From,
    DateTimeOffset To,
    long Holds,
    [property: JsonPropertyName("meanHoldMs")] TimeSpan MeanHold,
    [property: JsonPropertyName("usualHoldMs")] TimeSpan UsualHold);
