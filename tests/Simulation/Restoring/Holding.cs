namespace LockActors.Simulation.Restoring;

/// <summary>One grant, as its holder sees it.</summary>
internal sealed record Holding(LockKey Key, LockMode Mode, LockGrant Grant, TimeSpan GrantedAt)
{
    /// <summary>When the holder stops relying on its lease, in true time.</summary>
    public TimeSpan ValidUntil { get; set; }

    public override string ToString() => $"{Mode} token {Grant.Token.Value % 1_000_000}";
}
