namespace LockActors.Redis.Redlock;

/// <summary>The result of declaring a quorum new.</summary>
/// <param name="Reason">Why that failed, with the master's name; null if it did not.</param>
internal sealed record QuorumInitResult(QuorumInitOutcome Outcome, string? Reason = null);
