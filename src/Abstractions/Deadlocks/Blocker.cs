namespace LockActors.Deadlocks;

/// <summary>A holder that blocks a request and is itself waiting for other locks.</summary>
/// <param name="Token">The fencing token of its lease.</param>
/// <param name="Awaits">The locks that the holder waits for.</param>
internal sealed record Blocker(string Name, long Token, IReadOnlyList<AwaitedLock> Awaits);
