namespace LockActors.Bench.Overload;

/// <summary>The result of a <see cref="Step"/>.</summary>
/// <param name="Seconds">The time until the last caller had its answer.</param>
/// <param name="Lost">The holders that lost their locks meanwhile.</param>
/// <param name="MedianMs">The median duration of an acquire, served or not.</param>
internal sealed record Outcome(int Served, int Failed, double Seconds, int Lost = 0, double MedianMs = 0)
{
    public double Rate => Served / Seconds;
}
