namespace LockActors;

/// <summary>One lock in a deadlock cycle. Its holder waits for the next lock in the cycle; the last holder waits for
/// the first lock.</summary>
/// <param name="Key">The lock key.</param>
/// <param name="Holder">The name of its holder.</param>
public readonly record struct DeadlockLink(LockKey Key, string Holder);
