namespace LockActors.Bench.Harness;

/// <summary>What one run of a scenario came to, as the client process saw it.</summary>
internal sealed record Measured
{
    public required long Pairs { get; init; }

    public required double Seconds { get; init; }

    /// <summary>Microseconds, like the next two: an acquire and its release together, without the hold.</summary>
    public required double P50 { get; init; }

    public required double P99 { get; init; }

    public required double Longest { get; init; }

    /// <summary>Seconds of processor time of the client process.</summary>
    public required double Cpu { get; init; }

    /// <summary>Bytes that the client process allocated.</summary>
    public required long Allocated { get; init; }

    /// <summary>Adds up processes that ran at the same time. Times are those of the worst.</summary>
    public static Measured Sum(IReadOnlyCollection<Measured> all) => new()
    {
        Pairs = all.Sum(static one => one.Pairs),
        Seconds = all.Max(static one => one.Seconds),
        P50 = all.Max(static one => one.P50),
        P99 = all.Max(static one => one.P99),
        Longest = all.Max(static one => one.Longest),
        Cpu = all.Sum(static one => one.Cpu),
        Allocated = all.Sum(static one => one.Allocated),
    };
}
