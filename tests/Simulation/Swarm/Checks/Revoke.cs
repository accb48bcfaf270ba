using LockActors.Engine;

namespace LockActors.Simulation.Swarm;

/// <summary>A call that revokes the lock.</summary>
/// <param name="Token">Null if it revokes any holder.</param>
internal sealed record Revoke(Caller Caller, long? Token, TimeSpan AskedAt)
{
    public TimeSpan AnsweredAt { get; set; } = TimeMath.Never;

    public bool HasSucceeded { get; set; }
}
