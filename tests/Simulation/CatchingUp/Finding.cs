namespace LockActors.Simulation.CatchingUp;

/// <summary>A broken promise.</summary>
/// <param name="Key">The lock that it concerns, or null.</param>
internal sealed record Finding(string Rule, string? Key, TimeSpan At, string Text)
{
    public override string ToString() => $"{Rule}, at {At.TotalSeconds:0.000}: {Key}: {Text}";
}
