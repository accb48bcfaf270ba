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

    private LockTimeoutException(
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

    /// <summary>Creates the exception and looks up the current holder for its message. If the lookup fails, is not
    /// authorized or takes over 250 ms, the holder is omitted.</summary>
    /// <param name="isFirst">Whether no lookup has ended before. It then gets 1 s, because both sides have yet to
    /// compile its code.</param>
    /// <param name="advice">A sentence to append if the caller already held the lock that it requested.</param>
    internal static async ValueTask<LockTimeoutException> ExplainAsync(
        ILockService service, LockKey key, TimeSpan waited, TimeProvider time, bool isFirst, string? advice = null)
    {
        var patience = isFirst ? TimeSpan.FromSeconds(1) : BestEffortRetry.Courtesy;
        try
        {
            var snapshot = await service.GetAsync(key, CancellationToken.None).AsTask()
                .Observed().WaitAsync(patience, time).ConfigureAwait(false);
            return new(key, waited, snapshot.Holder, snapshot.HeldOutsideFor, snapshot.Holder is null ? null : advice);
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            return new(key, waited);
        }
    }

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
