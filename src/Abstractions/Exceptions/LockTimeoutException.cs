namespace LockActors;

/// <summary>Thrown when a lock was definitely not acquired within the caller's wait timeout.</summary>
public class LockTimeoutException : LockException
{
    /// <summary>Creates the exception without information about the current holder.</summary>
    /// <param name="key">The lock key.</param>
    /// <param name="waited">The caller's wait timeout.</param>
    public LockTimeoutException(LockKey key, TimeSpan waited)
        : this(key, waited, null, null)
    {
    }

    /// <summary>Creates the exception with information about the current holder.</summary>
    /// <param name="key">The lock key.</param>
    /// <param name="waited">The caller's wait timeout.</param>
    /// <param name="holder">The current holder. Default: null, unknown.</param>
    /// <param name="heldOutsideFor">The remaining time for which a Redis client outside the service holds the lock.
    /// Default: null, no such client is known.</param>
    public LockTimeoutException(
        LockKey key, TimeSpan waited, HolderSnapshot? holder = null, TimeSpan? heldOutsideFor = null)
        : this(key, waited, holder, heldOutsideFor, advice: null)
    {
    }

    internal LockTimeoutException(
        LockKey key, TimeSpan waited, HolderSnapshot? holder, TimeSpan? heldOutsideFor, string? advice)
        : this(
            key,
            waited,
            $"Lock '{key}' was not acquired within {waited.TotalSeconds:0.###} s"
            + $"{DescribeHolder(holder, heldOutsideFor)}."
            + (advice is null ? "" : $" {advice}"))
    {
        Holder = holder;
        HeldOutsideFor = heldOutsideFor;
    }

    internal LockTimeoutException(LockKey key, TimeSpan waited, string message)
        : base(key, message) => Waited = waited;

    /// <summary>The wait timeout that elapsed.</summary>
    public TimeSpan Waited { get => Received?.Waited ?? field; }

    /// <summary>The holder of the lock just after the wait timed out; null if unknown.</summary>
    public HolderSnapshot? Holder { get => Received?.Holder ?? field; internal init; }

    /// <summary>The remaining time for which a Redis client outside the service held the lock, just after the wait
    /// timed out. It is <see cref="TimeSpan.MaxValue"/> if that key has no expiry, and null if no such client is
    /// known.</summary>
    public TimeSpan? HeldOutsideFor { get => Received?.HeldOutsideFor ?? field; internal init; }

    private static string DescribeHolder(HolderSnapshot? holder, TimeSpan? outside)
    {
        if (holder is not null)
        {
            return $": '{holder.Name}' holds it, for {holder.HeldFor.TotalSeconds:0.#} s so far";
        }

        if (outside is not { } left)
        {
            return "";
        }

        return ": a Redis client outside this service holds it"
            + (left == TimeSpan.MaxValue ? ", without an expiry" : $", for another {left.TotalSeconds:0.#} s");
    }
}
