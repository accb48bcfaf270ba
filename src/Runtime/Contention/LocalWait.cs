namespace LockActors.Monitoring;

/// <summary>A finished wait in a queue of a lock client, or a request that has failed without an answer.</summary>
/// <param name="End">Granted after a local hand-off, timed out or cancelled; or queued, if the caller goes on to ask
/// the service.</param>
internal readonly record struct LocalWait(
    LockKey Key, HolderName Waiter, LockMode Mode, LockEventKind End, TimeSpan Waited)
{
    /// <summary>Why the request has failed; null for a wait in a queue.</summary>
    public FailureKind? Failure { get; init; }

    /// <summary>The name under which callers of that queue hold the lock.</summary>
    public HolderName Holder { get; init; }

    /// <summary>For how much of the wait they held it, unknown to the service.</summary>
    public TimeSpan BehindHolder { get; init; }

    /// <summary>The rest of the wait, during which a caller of that queue was asking the service.</summary>
    public TimeSpan BehindOthers => Waited - BehindHolder;

    /// <summary>Whether the caller has left its queue by a timeout or a cancellation.</summary>
    public bool HasGivenUp => Failure is null && End is LockEventKind.TimedOut or LockEventKind.Cancelled;
}
