namespace LockActors.Simulation.Swarm;

/// <summary>A time in which something may keep a caller from the lock.</summary>
/// <param name="Excuse">Null if it is a holder or a waiter, which needs none.</param>
internal sealed record Obstacle(TimeSpan From, TimeSpan Until, Excuse? Excuse)
{
    /// <summary>The claim that it comes from, if any.</summary>
    public Claim? Claim { get; init; }

    /// <summary>Whether it keeps out every mode, and its own holder too.</summary>
    public bool IsTotal { get; init; }

    /// <summary>Whether it was there during the call of another claim, and concerns that claim's lock service.
    /// </summary>
    public bool Concerns(Claim other) => Claim != other && Overlaps(other.AskedAt, other.AnsweredAt)
        && (Excuse != Excuse.PausedService || Claim!.Caller.Service == other.Caller.Service);

    public bool Overlaps(TimeSpan from, TimeSpan until) => From <= until && from <= Until;
}
