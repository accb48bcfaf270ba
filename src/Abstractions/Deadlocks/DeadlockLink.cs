namespace LockActors;

/// <summary>One lock of a deadlock. Its holder waits for the next one, and the holder of the last one for the
/// first.</summary>
/// <param name="Key">The lock.</param>
/// <param name="Holder">The name of its holder.</param>
public readonly record struct DeadlockLink(LockKey Key, string Holder);
