using LockActors.Wire;

namespace LockActors;

/// <summary>The TTLs that a service or an API key allows.</summary>
/// <param name="Min">Null for an API key, which has only a maximum.</param>
internal sealed record TtlRange(TimeSpan? Min, TimeSpan Max)
{
    /// <summary>The shortest allowed TTL in whole milliseconds, as HTTP sends it.</summary>
    public long? MinMs => Min is { } min ? WireDurations.Ceiling(min) : null;

    /// <summary>The longest allowed TTL in whole milliseconds.</summary>
    public long MaxMs => WireDurations.Floor(Max);

    /// <summary>Reads the optional fields of a reply; null if it has no range.</summary>
    public static TtlRange? Of(TimeSpan? min, TimeSpan? max) => max is null ? null : new(min, max.Value);

    /// <inheritdoc cref="Of"/>
    public static TtlRange? OfMilliseconds(long? min, long? max) =>
        max is null ? null : new(min is null ? null : WireDurations.Read(min), WireDurations.Read(max));

    /// <summary>Returns the nearest allowed TTL in whole milliseconds; null if this one is allowed.</summary>
    public TimeSpan? NearestTo(TimeSpan ttl) =>
        ttl > Max ? WireDurations.Read(MaxMs) : ttl < Min ? WireDurations.Read(MinMs) : null;
}
