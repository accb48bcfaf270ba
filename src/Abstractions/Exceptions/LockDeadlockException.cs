namespace LockActors;

/// <summary>The lock was not acquired, because it could not become free: its holder waits, perhaps through further
/// locks, for one that the caller holds. The caller asked last. Its locks are still held: once it releases them, the
/// other waits go on.</summary>
/// <remarks>A wait that was given up early: code that knows only <see cref="LockTimeoutException"/> does what it did
/// before deadlocks were found.</remarks>
/// <param name="key">The lock.</param>
/// <param name="waited">How long the caller was willing to wait.</param>
/// <param name="cycle">The locks of the deadlock, this one first.</param>
public sealed class LockDeadlockException(LockKey key, TimeSpan waited, IReadOnlyList<DeadlockLink> cycle)
    : LockTimeoutException(
        key, waited, $"Lock '{key}' was not acquired, because of a deadlock: {Describe(cycle)}.")
{
    /// <summary>The locks of the deadlock, the one that was asked for first. Over HTTP, only locks that the API key may
    /// see.</summary>
    public IReadOnlyList<DeadlockLink> Cycle { get; } = cycle;

    /// <summary>Who holds what and waits for what, in one sentence.</summary>
    internal static string Describe(IReadOnlyList<DeadlockLink> cycle)
    {
        ArgumentNullException.ThrowIfNull(cycle);
        return string.Join("; ", cycle.Select((link, at) =>
            $"'{link.Holder}' holds '{link.Key}' and waits for '{cycle[(at + 1) % cycle.Count].Key}'"));
    }
}
