using System.ComponentModel;
using LockActors.Monitoring;

namespace LockActors.Engine;

/// <summary>An event of a lock, such as a grant or an expiry, for monitoring. <see cref="Kind"/> determines which
/// properties are set.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct Fact
{
    /// <summary>The kind of event.</summary>
    public LockEventKind Kind { get; init; }

    /// <summary>The name of the holder or waiter, or the default value if it has none.</summary>
    public HolderName Holder { get; init; }

    /// <summary>The request that the event concerns. For a lease it is that of the first hold.</summary>
    public RequestId Request { get; init; }

    /// <summary>The mode of the lease or the request.</summary>
    public LockMode Mode { get; init; }

    /// <summary>The fencing token of the lease, if any. If a request was rejected because the tokens are exhausted, it
    /// is the last token.</summary>
    public FencingToken Token { get; init; }

    /// <summary>How long the request waited, or the lease was held.</summary>
    public TimeSpan Lasted { get; init; }

    /// <summary>The time from a cached lease's first recall to its end; null if it was never recalled.</summary>
    public TimeSpan? SinceRecall { get; init; }

    /// <summary>The position in the wait queue, or the number of holds after a re-entrant acquire.</summary>
    public int Position { get; init; }

    /// <summary>The operator and the reason of a revocation, if they were given.</summary>
    public RevokeNote? Note { get; init; }

    /// <summary>The trace of the holder's or waiter's acquire, if it is recorded.</summary>
    internal string? TraceId { get; init; }

    /// <summary>The holder's silo, if it is known.</summary>
    internal string? Silo { get; init; }

    /// <summary>Whether the lease was provisional: its caller had not yet confirmed the grant.</summary>
    internal bool IsUnconfirmed { get; init; }

    /// <summary>For an expiry or a loss: when the lease was last written or polled here. It may have been renewed or
    /// released elsewhere since. Null for an event that a call has caused.</summary>
    internal TimeSpan? InferredFrom { get; init; }

    /// <summary>For the expiry of a lease that was only loaded from the store: when it was granted. Otherwise null.
    /// </summary>
    internal TimeSpan? GrantedElsewhereAt { get; init; }

    /// <summary>Whether the lease was renewed in the second half of its hold, as any regular renewal is.</summary>
    internal bool WasRenewed { get; init; }

    /// <summary>Whether a wait ended while the lease store was failing, so that its caller was told of that failure
    /// instead of a timeout.</summary>
    internal bool EndedDuringStoreFailure { get; init; }

    /// <summary>Whether the event is of a <c>LongHeld</c> key, whose waits are expected to last.</summary>
    internal bool IsOfLongHeldKey { get; init; }

    /// <summary>The holder's name for display, or its request id if it has no name.</summary>
    public string HolderText => Holder.IsNone ? $"{Request}" : Holder.Value;

    /// <summary>Whether the event is the end of a lease.</summary>
    public bool IsEnd => Kind is
        LockEventKind.Released or LockEventKind.Expired or LockEventKind.Revoked or LockEventKind.Lost;

    /// <summary>Whether the event is the end of a lease without a release.</summary>
    public bool IsLoss => IsEnd && Kind != LockEventKind.Released;

    /// <summary>Whether the event is the end of a request without a grant.</summary>
    public bool IsFailure => Kind is
        LockEventKind.TimedOut or LockEventKind.Cancelled or LockEventKind.Dropped or LockEventKind.Rejected;
}
