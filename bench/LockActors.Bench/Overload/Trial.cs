namespace LockActors.Bench.Overload;

/// <summary>What the process of an overload measurement is told on its command line.</summary>
/// <param name="Masters">The addresses of one Redis, or of the masters of Redlock.</param>
internal sealed record Trial(TrialKind Kind, string[] Masters);
