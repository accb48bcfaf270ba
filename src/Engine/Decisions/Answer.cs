using System.ComponentModel;

namespace LockActors.Engine;

/// <summary>An answer of a <see cref="LockMachine"/> to a call, or a notification to a client. <see cref="Kind"/>
/// determines which properties are set.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct Answer
{
    /// <summary>The call that is answered. It is none for a grant that is pushed to a waiter without an open call, and
    /// for a recall.</summary>
    public CallId Call { get; init; }

    /// <summary>The transport's reference to the client that a pushed grant or a recall must reach.</summary>
    public object? Caller { get; init; }

    /// <summary>The kind of answer.</summary>
    public AnswerKind Kind { get; init; }

    /// <summary>The id of the request, in an answer to an acquire.</summary>
    public RequestId Request { get; init; }

    /// <summary>The id of the granted lease.</summary>
    public LeaseId Lease { get; init; }

    /// <summary>The first of the fencing tokens reserved for this lease.</summary>
    public FencingToken Token { get; init; }

    /// <summary>The number of fencing tokens that are reserved for the granted lease.</summary>
    public int TokenBlock { get; init; }

    /// <summary>The TTL that was requested for the granted lease.</summary>
    public TimeSpan Ttl { get; init; }

    /// <summary>The monotonic time from which <see cref="ValidFor"/> counts, in a grant or a renewal.</summary>
    public TimeSpan CountedFrom { get; init; }

    /// <summary>How long the granted or renewed lease lasts, before clock drift is deducted.</summary>
    public TimeSpan ValidFor { get; init; }

    /// <summary>Whether the grant needs no confirmation from its client.</summary>
    public bool Confirmed { get; init; }

    /// <inheritdoc cref="LockGrant.NeedsProxyConfirm"/>
    internal bool NeedsProxyConfirm { get; init; }

    /// <inheritdoc cref="RenewReply.IsUpgradeable"/>
    internal bool IsUpgradeable { get; init; }

    /// <summary>Whether the client may cache the granted or renewed lease after its holder releases it.</summary>
    public bool MayKeep { get; init; }

    /// <summary>The position in the wait queue, if the request is queued or the lock is busy.</summary>
    public int Position { get; init; }

    /// <summary>The number of re-entrant holds that remain after a release.</summary>
    public int HoldsLeft { get; init; }

    /// <summary>Whether the lease store failed to apply a release. The machine keeps retrying.</summary>
    internal bool AwaitsStore { get; init; }

    /// <summary>Whether the released holder had no re-entrant holds, so that a repeated release cannot end another one.
    /// </summary>
    internal bool IsIdempotent { get; init; }

    /// <summary>Whether an earlier call had already released the hold.</summary>
    internal bool IsRepeated { get; init; }

    /// <summary>See <see cref="ReleaseReply.StaysHeldFor"/>.</summary>
    internal TimeSpan StaysHeldFor { get; init; }

    /// <summary>Why the lease or the request ended.</summary>
    public EndReason Reason { get; init; }

    /// <summary>The limit that a rejected request exceeded.</summary>
    public LimitViolation? Violation { get; init; }
}
