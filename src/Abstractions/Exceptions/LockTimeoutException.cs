namespace LockActors;

/// <summary>The lock was certainly not acquired within the time that the caller was willing to wait.</summary>
public class LockTimeoutException : LockException
{
    /// <summary>The exception without what is known of the holder.</summary>
    /// <param name="key">The lock.</param>
    /// <param name="waited">How long the caller was willing to wait.</param>
    public LockTimeoutException(LockKey key, TimeSpan waited)
        : this(key, waited, null, null)
    {
    }

    /// <summary>The exception with what is known of the holder.</summary>
    /// <param name="key">The lock.</param>
    /// <param name="waited">How long the caller was willing to wait.</param>
    /// <param name="holder">Who holds the lock, as far as is known. Default: not known.</param>
    /// <param name="heldOutsideFor">For how much longer a Redis client outside the service holds it. Default: none
    /// does, as far as is known.</param>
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
            $"Lock '{key}' was not acquired within {waited.TotalSeconds:0.###} s{Says(holder, heldOutsideFor)}."
            + (advice is null ? "" : $" {advice}"))
    {
        Holder = holder;
        HeldOutsideFor = heldOutsideFor;
    }

    internal LockTimeoutException(LockKey key, TimeSpan waited, string message)
        : base(key, message) => Waited = waited;

    /// <summary>How long the caller was willing to wait.</summary>
    public TimeSpan Waited { get; }

    /// <summary>Who held the lock a moment after the wait had ended; null when that is not known.</summary>
    public HolderSnapshot? Holder { get; internal init; }

    /// <summary>For how much longer a Redis client outside the service held the lock a moment after the wait had ended;
    /// <see cref="TimeSpan.MaxValue"/> without an end, and null when none did, as far as is known.</summary>
    public TimeSpan? HeldOutsideFor { get; internal init; }

    /// <summary>The exception with what kept the caller from the lock: looked up for a quarter of a second at the most,
    /// and not where the caller may not look.</summary>
    /// <param name="service">Where to look.</param>
    /// <param name="key">The lock.</param>
    /// <param name="waited">How long the caller was willing to wait.</param>
    /// <param name="time">The clocks.</param>
    /// <param name="advice">A sentence for code that held the lock when it asked for it. Default: none.</param>
    internal static async ValueTask<LockTimeoutException> ExplainAsync(
        ILockService service, LockKey key, TimeSpan waited, TimeProvider time, string? advice = null)
    {
        try
        {
            var look = await service.GetAsync(key, CancellationToken.None).AsTask()
                .WaitAsync(BestEffortRetry.Courtesy, time).ConfigureAwait(false);
            return new(key, waited, look.Holder, look.HeldOutsideFor, look.Holder is null ? null : advice);
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            return new(key, waited);
        }
    }

    private static string Says(HolderSnapshot? holder, TimeSpan? outside) =>
        holder is not null ? $": '{holder.Name}' holds it, for {holder.HeldFor.TotalSeconds:0.#} s so far"
        : outside is not { } left ? ""
        : ": a Redis client outside this service holds it"
            + (left == TimeSpan.MaxValue ? ", without an expiry" : $", for another {left.TotalSeconds:0.#} s");
}
