namespace LockActors.Simulation.Swarm;

/// <summary>The time in which an episode's first fault lasts. Callers aim many of their steps at it, because a call
/// that meets no fault shows little.</summary>
internal sealed record FaultWindow(TimeSpan Start, TimeSpan Duration)
{
    public TimeSpan End => Start + Duration;

    public static FaultWindow Draw(Random random, TimeSpan now) =>
        new(now + random.Between(1, 6), DrawDuration(random));

    public static TimeSpan DrawDuration(Random random) =>
        random.Chance(0.7) ? random.Between(0.5, 7) : random.Between(7, 25);

    /// <summary>Draws a moment just before the fault, early or anywhere in it, or around the recovery.</summary>
    public TimeSpan DrawMoment(Random random) => random.Next(6) switch
    {
        0 => Start - random.Between(0, random.Chance(0.5) ? 0.01 : 1),
        1 or 2 => Start + random.Between(0, 1),
        3 or 4 => Start + (Duration * random.NextDouble()),
        _ => End + random.Between(-0.3, 1.5),
    };
}
