namespace LockActors.Simulation.CatchingUp;

/// <summary>What the checker knows of a lease that a client has been granted.</summary>
/// <param name="won">The command that has won the grant.</param>
internal sealed class Grant(Command won)
{
    /// <summary>The command that has won last, which has the lease's current name and journal version.</summary>
    public Command Won { get; set; } = won;

    public required TimeSpan GrantedAt { get; init; }

    /// <summary>The true time until which its holder may rely on it. A release, a hand-off or a revoke ends that when
    /// it begins.</summary>
    public TimeSpan ValidUntil { get; set; }

    /// <summary>The name under which a release, a hand-off or a revoke has begun to remove it, or null.</summary>
    public string? EndingName { get; set; }

    public bool IsEnding => EndingName is not null;

    /// <summary>The masters whose votes have completed that.</summary>
    public Master[] EndedOn { get; set; } = [];

    /// <summary>Whether a master may have forgotten its end in a way that no copy repairs.</summary>
    public bool MayReturn { get; set; }

    /// <summary>Whether a rival's vote has kept it off a master, and no repair has followed yet. One restart can then
    /// cost its majority.</summary>
    public bool WonSplitVote { get; set; }

    public override string ToString() => $"{LeaseNames.Short(Won.Lease)} of {Won.Key}";
}
