namespace LockActors;

/// <summary>Thrown when a lock is not acquired because of a deadlock: its holder waits, directly or through other
/// locks, for a lock that the caller holds. The caller is the victim because its request is the newest. It still holds
/// its locks; the other waiters proceed once it releases them.</summary>
/// <remarks>It derives from <see cref="LockTimeoutException"/>, so code that handles timeouts also handles
/// deadlocks.</remarks>
/// <param name="key">The lock key.</param>
/// <param name="waited">The caller's wait timeout.</param>
/// <param name="cycle">The locks in the deadlock cycle, starting with this one.</param>
public sealed class LockDeadlockException(LockKey key, TimeSpan waited, IReadOnlyList<DeadlockLink> cycle)
    : LockTimeoutException(
        key, waited, $"Lock '{key}' was not acquired, because of a deadlock: {Describe(cycle)}.")
{
    /// <summary>The locks in the deadlock cycle, starting with the requested one. Over HTTP, it contains only locks
    /// that the API key may see.</summary>
    public IReadOnlyList<DeadlockLink> Cycle { get => field ?? Received?.Cycle ?? []; } = cycle;

    /// <summary>Describes the cycle in one sentence.</summary>
    internal static string Describe(IReadOnlyList<DeadlockLink> cycle)
    {
        ArgumentNullException.ThrowIfNull(cycle);
        return string.Join("; ", cycle.Select((link, at) =>
            $"'{link.Holder}' holds '{link.Key}' and waits for '{cycle[(at + 1) % cycle.Count].Key}'"));
    }
}
