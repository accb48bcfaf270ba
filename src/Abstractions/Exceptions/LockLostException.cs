namespace LockActors;

/// <summary>Thrown when the caller has definitely lost a lock that it held.</summary>
public sealed class LockLostException : LockException
{
    /// <summary>Creates the exception.</summary>
    /// <param name="key">The lock key.</param>
    /// <param name="reason">Why the lease ended, if known.</param>
    /// <param name="inner">The exception that revealed the loss, for example the cancellation of the work. Default:
    /// null.</param>
    public LockLostException(LockKey key, EndReason reason, Exception? inner = null)
        : this(key, reason, inner, renewalFailure: null)
    {
    }

    internal LockLostException(LockKey key, EndReason reason, Exception? inner, string? renewalFailure)
        : base(
            key,
            $"Lock '{key}' is no longer held{(reason == EndReason.None ? "" : $" ({reason})")}."
            + DescribeFailure(renewalFailure),
            inner)
    {
        Reason = reason;
        RenewalFailure = renewalFailure;
    }

    /// <summary>Creates an exception whose message ends with that of its inner exception.</summary>
    internal LockLostException(LockKey key, Exception explanation)
        : base(key, $"Lock '{key}' is no longer held. {explanation.Message}", explanation)
    {
    }

    /// <summary>Why the lease ended; <see cref="EndReason.None"/> if unknown.</summary>
    public EndReason Reason { get => Received?.Reason ?? field; }

    /// <summary>Why the last renewal failed; null if none has failed.</summary>
    internal string? RenewalFailure { get; }

    /// <summary>Returns a sentence to append to the report of a loss; empty if no renewal has failed.</summary>
    internal static string DescribeFailure(string? renewalFailure) =>
        renewalFailure is null ? "" : $" Its last renewal failed: {renewalFailure.TrimEnd('.')}.";
}
