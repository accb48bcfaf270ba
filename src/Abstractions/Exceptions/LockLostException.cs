namespace LockActors;

/// <summary>Thrown when the caller has definitely lost a lock that it held.</summary>
/// <param name="key">The lock key.</param>
/// <param name="reason">Why the lease ended, if known.</param>
/// <param name="inner">The exception that revealed the loss, for example the cancellation of the work. Default:
/// null.</param>
public sealed class LockLostException(LockKey key, EndReason reason, Exception? inner = null)
    : LockException(key, $"Lock '{key}' is no longer held{(reason == EndReason.None ? "" : $" ({reason})")}.", inner)
{
    /// <summary>Why the lease ended; <see cref="EndReason.None"/> if unknown.</summary>
    public EndReason Reason { get; } = reason;
}
