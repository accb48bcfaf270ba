namespace LockActors.Bench.Overload;

/// <summary>The result of a <see cref="Step"/>.</summary>
/// <param name="Seconds">The time until the last caller had its answer.</param>
/// <param name="Lost">The holders that lost their locks meanwhile.</param>
/// <param name="MedianMs">The median duration of an acquire, served or not.</param>
internal sealed record Outcome(int Served, int Failed, double Seconds, int Lost = 0, double MedianMs = 0)
{
    /// <summary>The further holders, with the default TTL, that lost their locks.</summary>
    public int LostWithDefaultTtl { get; init; }

    /// <summary>How often warning 5001 reported a lost lock.</summary>
    public int Warnings { get; init; }

    /// <summary>How many of those warnings name a lock that no caller ever had.</summary>
    public int FalseWarnings { get; init; }

    public double Rate => Served / Seconds;
}
